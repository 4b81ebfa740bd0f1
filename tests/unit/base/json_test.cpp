// Goal: JSON is read as RFC 8259 defines it, and written with the bytes that stored data has.
// Method: known texts. tests/fuzz/json_fuzz.cpp compares the readers on arbitrary ones.
#include <gtest/gtest.h>

#include "base/json/escape.hpp"
#include "base/json/scanner.hpp"
#include "base/json/value.hpp"

namespace weir::base::json {
namespace {

std::string compact(std::string_view text) {
    const auto parsed = value::parse(text);
    return parsed ? parsed->dump() : "invalid";
}

TEST(json_escape, has_a_style_for_each_imitated_program) {
    constexpr std::string_view text = "\"\\/\n\x1f\x7f";
    EXPECT_EQ(quoted(text), "\"\\\"\\\\/\\n\\u001f\x7f\"");
    EXPECT_EQ(quoted(text, escape_style::jackson), "\"\\\"\\\\/\\n\\u001F\x7f\"");
    EXPECT_EQ(quoted(text, escape_style::numeric), "\"\\\"\\\\/\\u000a\\u001f\x7f\"");
    EXPECT_EQ(quoted("a\xff"), "\"a\ufffd\"");
}

TEST(json_escape, joins_surrogates_and_stops_at_an_invalid_escape) {
    std::string text;
    EXPECT_TRUE(append_unescaped(text, R"(\ud83d\uDE00\ud83d\u0041\udc00\/\t)"));
    EXPECT_EQ(text, "\U0001f600\ufffdA\ufffd/\t");
    for (const std::string_view raw : {R"(a\)", R"(a\x)", R"(a\u12)", R"(a\u+123)"}) {
        text.clear();
        EXPECT_FALSE(append_unescaped(text, raw) || is_string_content(raw)) << raw;
        EXPECT_EQ(text, "a");
    }
}

TEST(json_scanner, accepts_exactly_the_grammar) {
    for (const auto* text : {"0", "-0.5E+7", " [ ] ", "{}", R"({"a":[true,{"":null}],"b":"\""})"})
        EXPECT_TRUE(is_valid(text)) << text;
    for (const auto* text : {"", "01", "1.", "-", "+1", "1e", "NaN", "nul", "[1,]", "[1}", "[1 2]",
                             "{\"a\"}", "{1:2}", "{\"a\":1,}", "\"\n\"", "\"", "\"\xff\"", "1 1"})
        EXPECT_FALSE(is_valid(text) || value::parse(text)) << text;
    EXPECT_FALSE(is_valid(std::string_view("1\0", 2)));
}

TEST(json_scanner, returns_members_as_they_are_written) {
    scanner in(R"( {"a\n" : [1, 2] ,"b":"x"} )");
    std::string seen;
    EXPECT_TRUE(in.members([&](std::string_view name) {
        seen.append(name).append("=").append(in.value().value_or("?")).append(";");
        return true;
    }));
    EXPECT_EQ(seen, R"(a\n=[1, 2];b="x";)");
    EXPECT_TRUE(in.at_end());
}

TEST(json_scanner, limits_the_depth_only_if_asked) {
    const auto deep = std::string(1'000'000, '[') + std::string(1'000'000, ']');
    EXPECT_TRUE(is_valid(deep));
    EXPECT_EQ(value::parse(deep).error(), parse_error::too_deep);
    EXPECT_TRUE(scanner("[[1]]", 2).value());
    EXPECT_FALSE(scanner("[[[]]]", 2).value());
}

TEST(json_value, has_one_spelling_for_a_position_key) {
    EXPECT_EQ(compact("\xef\xbb\xbf { \"b\":1, \"\\u0061\":[ ], \"b\":\"\\u000a\" }"),
              R"({"b":"\n","a":[]})");
    EXPECT_EQ(compact("[-0,1e3,1.50,0.0001,1e-5,1e14,1e15,-0.0]"),
              "[0,1000.0,1.5,0.0001,1e-05,100000000000000.0,1e+15,-0.0]");
    EXPECT_EQ(compact("[18446744073709551615,18446744073709551616]"),
              "[18446744073709551615,1.8446744073709552e+19]");
    EXPECT_EQ(compact("1e999"), "invalid");
    EXPECT_EQ(compact("1e-999"), "0.0");
    EXPECT_EQ(compact(R"("\ud800")"), "invalid");
    EXPECT_EQ(value::of_real(1).dump(), "1.0");
}

TEST(json_value, is_built_and_indented) {
    auto made = value::object({{"a", value::array_of(std::vector{1, 2})}, {"b", "x"}, {"c", true}});
    made.set("b", value::object());
    EXPECT_EQ(made.dump({.indent = 1}),
              "{\n \"a\": [\n  1,\n  2\n ],\n \"b\": {},\n \"c\": true\n}");
}

TEST(json_value, of_another_kind_reads_as_empty) {
    const auto parsed = value::parse(R"({"n":7,"r":0.5,"s":"7"})").value();
    EXPECT_EQ(parsed["n"].integer(), 7);
    EXPECT_EQ(parsed["r"].real(), 0.5);
    EXPECT_FALSE(parsed["r"].integer() || parsed["s"].integer() || parsed["s"].is_true());
    EXPECT_EQ(parsed["n"].string(), "");
    EXPECT_TRUE(parsed["x"]["y"].is_null() && parsed.items().empty());
}

}  // namespace
}  // namespace weir::base::json
