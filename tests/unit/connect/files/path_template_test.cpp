// Goal: names of files come out as written, and no record leads out of the fixed directory.
// Method: examples, and every dangerous text that a record may bring.
#include "connect/files/path_template.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace weir::connect::files {
namespace {

std::string name(std::string_view text, const path_facts& facts) {
    const auto parsed = path_template::parse(text);
    if (!parsed) return "error: " + parsed.error();
    const auto made = parsed->bucket(facts);
    return made ? parsed->directory() + *made : "error: " + made.error();
}

TEST(path_template, each_placeholder_becomes_what_the_record_has) {
    const path_facts facts = {"orders", 3, 1'769'904'000'000 + 3'723'000, "k1"};
    EXPECT_EQ(name("out/{topic}/dt={ts:%Y-%m-%d}/{partition}-{offset}.jsonl", facts),
              "out/orders/dt=2026-02-01/3-{offset}.jsonl");
    EXPECT_EQ(name("{ts:%F %H:%M:%S %y %j %%}/{key}", facts), "./2026-02-01 01:02:03 26 032 %/k1");
    EXPECT_EQ(name("a/b/c.txt", facts), "a/b/c.txt");
    EXPECT_EQ(name_of("x/{offset}-{offset:5}.gz", 42), "x/42-00042.gz");
    EXPECT_EQ(in_progress_name("a/b.jsonl"), "a/.b.jsonl.inprogress");
    EXPECT_EQ(in_progress_name("b"), ".b.inprogress");
}

TEST(path_template, what_is_not_understood_is_said) {
    for (const auto* bad : {"", "out/", "{topic", "topic}", "{name}", "{ts}", "{ts:%Q}", "{ts:%}",
                            "{offset:0}", "{offset:21}", "{offset:x}", "{key:1}", "a\nb{key}",
                            "{topic}/../{key}", "{topic}//{key}", "{topic}/./x"})
        EXPECT_FALSE(path_template::parse(bad).has_value()) << bad;
}

TEST(path_template, no_record_leads_out_of_the_fixed_directory) {
    const auto parsed = path_template::parse("out/{topic}/{key}/{partition}");
    ASSERT_TRUE(parsed.has_value());
    const std::string_view keys[] = {
        "..", "../..",    "/etc/passwd", "a/../../b", "", ".", "....", std::string_view("\0", 1),
        "\n", "{offset}", "..\\..\\x",   ".a",        "~"};
    for (const auto key : keys) {
        const auto made = parsed->bucket({.topic = key, .partition = 1, .key = key});
        ASSERT_TRUE(made.has_value()) << key;
        EXPECT_TRUE(is_safe(*made)) << *made;
        EXPECT_EQ(std::ranges::count(*made, '/'), 2) << *made;
        EXPECT_FALSE(made->starts_with('.') || made->contains("/.")) << *made;
        EXPECT_FALSE(made->contains('{')) << *made;
    }
    EXPECT_EQ(harmless("../../etc/passwd"), "___.._etc_passwd");
    EXPECT_LE(harmless(std::string(5000, 'x')).size(), 128U);
}

// Berlin's clocks went from 02:00 to 03:00 at 2026-03-29T01:00Z, and back at 2026-10-25T01:00Z.
TEST(path_template, dates_are_those_of_the_zone) {
    auto made = path_template::parse("{ts:%F-%H}/x").value();
    made.set_zone(base::time_zone::of_rule("CET-1CEST,M3.5.0,M10.5.0/3").value());
    constexpr std::int64_t spring_ms = 1'774'746'000'000;
    constexpr std::int64_t autumn_ms = 1'792'890'000'000;
    const auto name = [&](std::int64_t at) { return made.bucket({.timestamp_ms = at}).value(); };
    EXPECT_EQ(name(spring_ms - 1), "2026-03-29-01/x");
    EXPECT_EQ(name(spring_ms), "2026-03-29-03/x");
    EXPECT_EQ(name(autumn_ms - 1), "2026-10-25-02/x");
    EXPECT_EQ(name(autumn_ms), "2026-10-25-02/x");
    for (const auto around : {spring_ms, autumn_ms}) {
        for (auto at = around - 90'000'000; at < around + 90'000'000; at += 1'234'567) {
            const auto span = made.span(at);
            ASSERT_LE(span.from_ms, at);
            ASSERT_GT(span.until_ms, at);
            EXPECT_EQ(name(span.from_ms), name(at));
            EXPECT_EQ(name(span.until_ms - 1), name(at));
        }
    }
}

TEST(path_template, a_number_comes_before_the_endings) {
    EXPECT_EQ(numbered_name("a.b/0-5.jsonl.zst", 0), "a.b/0-5.jsonl.zst");
    EXPECT_EQ(numbered_name("a.b/0-5.jsonl.zst", 1), "a.b/0-5_1.jsonl.zst");
    EXPECT_EQ(numbered_name("a.b/0-5.gz", 2), "a.b/0-5_2.gz");
    EXPECT_EQ(numbered_name("a.b/0-5", 3), "a.b/0-5_3");
    EXPECT_EQ(numbered_name(".hidden", 1), ".hidden_1");
}

TEST(path_template, a_name_that_the_file_system_cannot_hold_is_refused) {
    const auto parsed = path_template::parse("{key}{key}{key}");
    ASSERT_TRUE(parsed.has_value());
    const std::string key(128, 'k');
    EXPECT_FALSE(parsed->bucket({.key = key}).has_value());
}

TEST(path_template, a_span_of_time_has_one_name) {
    const auto hourly = *path_template::parse("{ts:%Y%m%d%H}");
    for (const std::int64_t at : {std::int64_t{0}, std::int64_t{3'599'999}, std::int64_t{-1},
                                  std::int64_t{1'769'904'000'123}, INT64_MAX, INT64_MIN}) {
        const auto span = hourly.span(at);
        EXPECT_LE(span.from_ms, at);
        EXPECT_TRUE(at < span.until_ms || at == INT64_MAX);
        if (at < 0 || at == INT64_MAX) continue;
        EXPECT_EQ(hourly.bucket({.timestamp_ms = span.from_ms}),
                  hourly.bucket({.timestamp_ms = span.until_ms - 1}));
        EXPECT_NE(hourly.bucket({.timestamp_ms = at}),
                  hourly.bucket({.timestamp_ms = span.until_ms}));
    }
    EXPECT_EQ(path_template::parse("{topic}")->span(5).until_ms, INT64_MAX);
}

}  // namespace
}  // namespace weir::connect::files
