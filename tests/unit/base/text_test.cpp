// Goal: the shared text functions give the values that their standards define.
// Method: published examples, boundaries and round trips.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>

#include "base/text/ascii.hpp"
#include "base/text/base64.hpp"
#include "base/text/equal.hpp"
#include "base/text/glob.hpp"
#include "base/text/lists.hpp"
#include "base/text/nearest_name.hpp"
#include "base/text/numbers.hpp"
#include "base/text/placeholders.hpp"
#include "base/text/regex.hpp"
#include "base/text/utf8.hpp"

namespace weir::base {
namespace {

std::optional<std::string> decoded(std::string_view text) {
    std::string bytes(text.size() / 4 * 3, '\0');
    const auto size = read_base64(text, bytes.data());
    return size ? std::optional(bytes.substr(0, *size)) : std::nullopt;
}

TEST(ascii, changes_the_case_of_letters_only) {
    EXPECT_EQ(lower("@AZ[`az{\xc3\x84"), "@az[`az{\xc3\x84");
    EXPECT_EQ(upper("@AZ[`az{"), "@AZ[`AZ{");
    EXPECT_TRUE(equals_ignoring_case("Stable", "sTABLE"));
    EXPECT_FALSE(equals_ignoring_case("a", "ab"));
}

TEST(ascii, trims_the_given_characters) {
    EXPECT_EQ(trim(" \ta b\r\n"), "a b");
    EXPECT_EQ(trim(" \t"), "");
    EXPECT_EQ(trim(" a\n", blanks), "a\n");
    EXPECT_EQ(java_trim("\x01 \xa0\x1f"), "\xa0");
}

TEST(ascii, writes_and_reads_digits) {
    EXPECT_EQ(to_hex("\x01\xaf"), "01af");
    EXPECT_EQ(from_hex("01Af"), "\x01\xaf");
    EXPECT_FALSE(from_hex("0g") || from_hex("012"));
    std::string text;
    append_number(text, -1, 4);
    append_number(text, 7, 2);
    append_number(text, INT64_MIN, 2);
    EXPECT_EQ(text, "-00107-9223372036854775808");
}

TEST(numbers, are_read_only_if_they_are_in_range) {
    EXPECT_EQ(parse_number<std::int8_t>("-128"), -128);
    for (const auto* wrong : {"", "128", "+1", " 1", "1x"})
        EXPECT_FALSE(parse_number<std::int8_t>(wrong)) << wrong;
}

TEST(lists, keep_their_empty_parts) {
    EXPECT_EQ(join(split(",a,,b,", ','), "|"), "|a||b|");
}

TEST(utf8, encodes_the_first_and_last_character_of_each_length) {
    std::string text;
    for (const std::uint32_t code : {0x7fU, 0x80U, 0x7ffU, 0x800U, 0xffffU, 0x10000U, 0x10ffffU})
        append_utf8(text, code);
    EXPECT_EQ(text, "\x7f\u0080\u07ff\u0800\uffff\U00010000\U0010ffff");
    EXPECT_EQ(join_surrogates(0xdbff, 0xdfff), 0x10ffffU);
    std::vector<std::uint32_t> units;
    for (const auto* character : {"a", "\u07ff", "\uffff", "\U0010ffff"})
        for_each_utf16_unit(code_point(character), [&](auto unit) { units.push_back(unit); });
    EXPECT_THAT(units, testing::ElementsAre(0x61, 0x7ff, 0xffff, 0xdbff, 0xdfff));
    EXPECT_FALSE(join_surrogates(0xdc00, 0xdc00) || join_surrogates(0xd800, 0xe000));
}

TEST(base64, round_trips_and_rejects_invalid_text) {
    EXPECT_EQ(to_base64("foob"), "Zm9vYg==");
    EXPECT_EQ(to_base64("\xfb\xff"), "+/8=");
    EXPECT_EQ(to_base64("\xfb\xff", base64_alphabet::url), "-_8=");
    for (const std::string_view bytes : {"", "f", "fo", "foo", "foob", "\xff\xfe\x01"})
        EXPECT_EQ(decoded(to_base64(bytes)), bytes);
    EXPECT_EQ(decoded(" Zm9v\nYg== "), "foob");
    for (const auto* wrong : {"a", "ab=", "=abc", "a===", "ab!=", "ab=c"})
        EXPECT_FALSE(decoded(wrong)) << wrong;
}

TEST(glob, has_sets_and_escapes_only_in_the_shell_syntax) {
    EXPECT_TRUE(glob_matches("a*b?", "axbbc"));
    EXPECT_FALSE(glob_matches("a*b?", "axb"));
    EXPECT_TRUE(glob_matches("[a]\\*", "[a]\\x"));
    EXPECT_TRUE(glob_matches("[!0-9]\\*[", "a*[", glob_syntax::shell));
    EXPECT_FALSE(glob_matches("[!0-9]", "5", glob_syntax::shell));
    EXPECT_FALSE(is_glob("[a]"));
    EXPECT_TRUE(is_glob("[a]", glob_syntax::shell));
}

TEST(placeholders, are_split_from_literal_text) {
    const auto parts = split_template("a{{{ts:%H:%M}}}", literal_braces::doubled).value();
    ASSERT_EQ(parts.size(), 4U);
    EXPECT_EQ(parts[1].text, "{");
    EXPECT_TRUE(parts[2].is_placeholder);
    EXPECT_EQ(parts[2].name(), "ts");
    EXPECT_EQ(parts[2].format(), "%H:%M");
    EXPECT_EQ(split_template("a}}", literal_braces::none).error(), unmatched_brace::closing);
    EXPECT_EQ(split_template("{a", literal_braces::none).error(), unmatched_brace::opening);
}

TEST(regex, finds_groups_and_reports_errors) {
    const auto pattern = regex::compile(with_python_group_names("(?<x>a)(b)?[(?<]")).value();
    std::array<std::string_view, 3> groups;
    ASSERT_TRUE(pattern.find("ab< a<", 1, groups));
    EXPECT_THAT(groups, testing::ElementsAre("a<", "a", ""));
    EXPECT_EQ(groups[2].data(), nullptr);
    EXPECT_EQ(pattern.group_names().at(1), "x");
    EXPECT_FALSE(pattern.matches_whole("aP") || pattern.matches_whole(" a<"));
    EXPECT_TRUE(pattern.matches_part(" a<"));
    EXPECT_EQ(regex::compile("a(b").error().java_message, "missing closing )");
}

TEST(regex, returns_any_number_of_groups) {
    std::string text;
    for (int count = 0; count < 40; ++count)
        text += "(.)";
    std::array<std::string_view, 41> groups;
    ASSERT_TRUE(regex::compile(text)->find(text, 0, groups));
    EXPECT_EQ(groups[40].data(), &text[39]);
}

TEST(is_misspelling, finds_typos_but_not_related_names) {
    for (const auto* each : {"Email", "e_mail", "emial", "meail", "emali", "emal", "emmail"})
        EXPECT_TRUE(is_misspelling(each, "email")) << each;
    for (const auto* each : {"email", "emails", "email2", "mail", "gmail", "email_id", ""})
        EXPECT_FALSE(is_misspelling(each, "email")) << each;
    EXPECT_FALSE(is_misspelling("lat", "last"));
    EXPECT_FALSE(is_misspelling("__deleted", "deleted"));
    EXPECT_FALSE(is_misspelling("line12", "line21"));
}

TEST(equal, names_differ_in_any_byte_or_in_their_size) {
    for (std::string name; name.size() < 20; name += static_cast<char>('a' + name.size())) {
        EXPECT_TRUE(equal_names(name, std::string(name)));
        EXPECT_FALSE(equal_names(name, name + "a"));
        for (std::size_t index = 0; index < name.size(); ++index)
            EXPECT_FALSE(equal_names(name, std::string(name).replace(index, 1, "_"))) << name;
    }
}

}  // namespace
}  // namespace weir::base
