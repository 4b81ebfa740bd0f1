// Goal: local time is as the C library has it, in the past and the future, whatever a zone file
// has. Method: rules by hand; the machine's zones against localtime_r(); cut and changed files.
#include "base/time/time_zone.hpp"

#include <gtest/gtest.h>

#include <cstdlib>
#include <ctime>
#include <fstream>
#include <iterator>

namespace weir::base {
namespace {

std::int32_t offset_at(const time_zone& in, std::int64_t time_s) {
    const auto found = in.at(time_s);
    EXPECT_LE(found.from_s, time_s);
    EXPECT_GT(found.until_s, time_s);
    return found.offset_s;
}

TEST(time_zone, rules_of_posix_give_summer_and_winter) {
    constexpr std::int64_t january = 1'767'225'600;  // 2026-01-01
    constexpr std::int64_t july = 1'782'864'000;     // 2026-07-01
    const auto berlin = time_zone::of_rule("CET-1CEST,M3.5.0,M10.5.0/3").value();
    EXPECT_EQ(offset_at(berlin, january), 3600);
    EXPECT_EQ(offset_at(berlin, july), 7200);
    const auto santiago = time_zone::of_rule("<-04>4<-03>,M9.1.6/24,M4.1.6/24").value();
    EXPECT_EQ(offset_at(santiago, january), -10'800);
    EXPECT_EQ(offset_at(santiago, july), -14'400);
    EXPECT_EQ(offset_at(time_zone::of_rule("<+0545>-5:45").value(), july), 20'700);
    EXPECT_EQ(offset_at(time_zone::of_rule("A0B,J60/0,300").value(), july), 3600);
    for (const auto* none :
         {"", "5", "UTC", "CET-1CEST", "CET-1CEST,M13.5.0,M10.5.0", "A0B,M3.5.0"})
        EXPECT_FALSE(time_zone::of_rule(none).has_value()) << none;
}

TEST(time_zone, the_machines_zones_are_as_the_c_library_has_them) {
    const char* const before = std::getenv("TZ");
    const std::string kept = before == nullptr ? "" : before;
    for (const auto* name : {"Europe/Berlin", "America/New_York", "Australia/Lord_Howe",
                             "Asia/Kathmandu", "America/Santiago", "Africa/Casablanca"}) {
        const auto made = time_zone::find(name);
        if (!made) continue;  // a machine without tzdata
        ::setenv("TZ", name, 1);
        ::tzset();
        for (std::int64_t time = -2'000'000'000; time < 4'000'000'000; time += 4'321'987) {
            std::tm local = {};
            const auto clock = static_cast<std::time_t>(time);
            ::localtime_r(&clock, &local);
            ASSERT_EQ(offset_at(*made, time), local.tm_gmtoff) << name << " at " << time;
        }
    }
    before == nullptr ? ::unsetenv("TZ") : ::setenv("TZ", kept.c_str(), 1);
    ::tzset();
}

TEST(time_zone, a_clocks_time_is_the_moment_that_people_mean) {
    constexpr std::int64_t hour = 3600;
    constexpr std::int64_t summer_begins = 1'774'746'000;  // 2026-03-29 01:00 UTC
    constexpr std::int64_t summer_ends = 1'792'890'000;    // 2026-10-25 01:00 UTC
    const auto berlin = time_zone::of_rule("CET-1CEST,M3.5.0,M10.5.0/3").value();
    EXPECT_EQ(berlin.time_of(summer_begins), summer_begins - hour);
    // 02:30 is not there when summer begins, and there twice when it ends.
    EXPECT_EQ(berlin.time_of(summer_begins + hour + 1800), summer_begins + 1800);
    EXPECT_EQ(berlin.time_of(summer_ends + hour + 1800), summer_ends + 1800);
}

TEST(time_zone, names_are_found_or_refused) {
    EXPECT_EQ(offset_at(time_zone::find("UTC").value(), 0), 0);
    EXPECT_TRUE(time_zone::find("local").has_value());
    for (const auto* none : {"Europe/Berlim", "../../etc/passwd", "/etc/localtime", "Europe"})
        EXPECT_FALSE(time_zone::find(none).has_value()) << none;
}

TEST(time_zone, any_bytes_are_a_zone_or_none) {
    std::ifstream file("/usr/share/zoneinfo/Europe/Berlin", std::ios::binary);
    const std::string whole{std::istreambuf_iterator<char>(file), {}};
    for (std::size_t size = 0; size < whole.size(); ++size)
        (void)time_zone::read(whole.substr(0, size));
    for (std::size_t at = 0; at < whole.size(); ++at) {
        auto changed = whole;
        changed[at] = static_cast<char>(~changed[at]);
        if (const auto made = time_zone::read(changed)) (void)made->at(1'767'225'600);
    }
}

}  // namespace
}  // namespace weir::base
