// Goal: dates, their text and backoff pauses are right, also at the ends of their ranges.
// Method: comparison with the C library, known values and round trips.
#include <gtest/gtest.h>

#include <array>
#include <chrono>
#include <ctime>

#include "base/prng.hpp"
#include "base/time/backoff.hpp"
#include "base/time/calendar.hpp"
#include "base/time/time_text.hpp"

namespace weir::base {
namespace {

TEST(calendar, days_and_dates_round_trip) {
    for (const auto system : {calendar::gregorian, calendar::java}) {
        for (std::int64_t days = -1'000'000; days < 1'000'000; days += 13) {
            const auto date = date_of_days(days, system);
            ASSERT_EQ(days_of_date(date.year, date.month, date.day, system), days);
        }
    }
    EXPECT_EQ(days_of_date(2024, 2, 30), days_of_date(2024, 3, 1));
    EXPECT_EQ(days_of_date(2023, 13, 1), days_of_date(2024, 1, 1));
    EXPECT_EQ(weekday_of_days(0), 4);
    EXPECT_TRUE(is_date(2000, 2, 29));
    EXPECT_FALSE(is_date(1900, 2, 29) || is_date(2000, 13, 1) || is_date(2000, 1, 0));
}

TEST(calendar, only_javas_skips_ten_days_in_1582) {
    EXPECT_EQ(date_of_days(gregorian_begin_days, calendar::java).day, 15);
    EXPECT_EQ(date_of_days(gregorian_begin_days - 1, calendar::java).day, 4);
    EXPECT_EQ(date_of_days(gregorian_begin_days - 1).day, 14);
}

TEST(time_text, equals_the_c_librarys_strftime) {
    constexpr const char* format = "%Y %y %m %d %j %F %H:%M:%S %%";
    prng random(1);
    for (int count = 0; count < 10'000; ++count) {
        const auto seconds =
            static_cast<std::time_t>(random.below(200'000'000'000)) - 30'000'000'000;
        std::tm parts{};
        std::array<char, 64> expected{};
        ASSERT_GT(
            std::strftime(expected.data(), expected.size(), format, gmtime_r(&seconds, &parts)),
            0U);
        std::string text;
        append_strftime(text, format, seconds * 1000 + 999);
        ASSERT_EQ(text, expected.data());
    }
}

TEST(time_text, writes_any_timestamp) {
    std::string text;
    for (const std::int64_t ms : {-1L, INT64_MIN})
        append_iso_timestamp(text += ' ', ms);
    EXPECT_EQ(text, " 1969-12-31T23:59:59.999Z -292275055-05-16T16:47:04.192Z");
}

TEST(time_text, finds_the_smallest_unit_of_a_format) {
    EXPECT_EQ(strftime_unit_ms("%Y%%M"), day_ms);
    EXPECT_EQ(strftime_unit_ms("%M-%H"), 60'000);
    EXPECT_EQ(strftime_unit_ms("%Q"), 0);
    EXPECT_EQ(strftime_unit_ms("%Y%"), 0);
}

TEST(backoff, doubles_up_to_the_limit_without_overflow) {
    using std::chrono::milliseconds;
    EXPECT_EQ(next_backoff(milliseconds(0), milliseconds(5), milliseconds(11)), milliseconds(5));
    EXPECT_EQ(next_backoff(5, 5, 11), 10);
    EXPECT_EQ(next_backoff(10, 5, 11), 11);
    EXPECT_EQ(backoff(3, 100, 1000), 800);
    EXPECT_EQ(backoff(UINT64_MAX, std::int64_t{3}, INT64_MAX), INT64_MAX);
    EXPECT_EQ(backoff(UINT64_MAX, 0, 1000), 0);
}

}  // namespace
}  // namespace weir::base
