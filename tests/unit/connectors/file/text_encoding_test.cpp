// Goal: content in other encodings becomes UTF-8, and what is none a character that says so.
// Method: the names that other shippers have, bytes of each encoding, first bytes of files.
#include "connectors/file/source/text_encoding.hpp"

#include <gtest/gtest.h>

#include "base/text/utf8.hpp"

namespace weir::connectors::file {
namespace {

using namespace std::string_view_literals;

std::string converted(std::string_view name, std::string_view text) {
    const text_encoding from(name);
    EXPECT_EQ(from.problem(), "") << name;
    std::string out;
    from.append(out, text);
    return out;
}

TEST(text_encoding, converts_under_the_names_that_others_have) {
    EXPECT_EQ(converted("utf-8", "é"), "é");
    for (const auto* each : {"latin1", "ISO-8859-1", "iso8859-1", "ISO_8859-1", "windows-1252",
                             "cp1252", "CP1252", "Windows-1252"})
        EXPECT_EQ(converted(each, "caf\xe9"), "café") << each;
    EXPECT_EQ(converted("windows-1251", "\xcf"), "П");
    EXPECT_EQ(converted("koi8-r", "\xf0"), "П");
    EXPECT_EQ(converted("shift-jis", "\x93\xfa"), "日");
    EXPECT_EQ(converted("gb18030", "\xc8\xd5"), "日");
    EXPECT_EQ(converted("utf-16le", "\xe5\x65"sv), "日");
    EXPECT_EQ(converted("utf-16be", "\x65\xe5\xd8\x3d\xde\x00"sv), "日😀");
}

TEST(text_encoding, has_a_character_for_what_is_none) {
    EXPECT_EQ(converted("windows-1252", "a\x81z"), "a\ufffdz");
    EXPECT_EQ(converted("utf-16le", "\x00\xdc\x61\x00"sv), "\ufffda");
    EXPECT_EQ(converted("utf-16le", "\x61\x00\x62"sv), "a\ufffd");
    EXPECT_EQ(converted("shift-jis", "a\x93"), "a\ufffd");
}

TEST(text_encoding, refuses_names_that_nobody_knows_and_lines_that_are_no_bytes) {
    for (const auto* each : {"", "utf-9", "latin", "utf-32", "utf-7//TRANSLIT", "ebcdic-us"})
        EXPECT_NE(text_encoding(each).problem().find("utf-16le"), std::string::npos) << each;
}

TEST(text_encoding, is_known_by_the_first_bytes) {
    const auto name_of = [](std::string_view first) { return mark_of(first).encoding; };
    EXPECT_EQ(name_of("\xef\xbb\xbfz"), "utf-8");
    EXPECT_EQ(name_of("\xff\xfe"), "utf-16le");
    EXPECT_EQ(name_of("\xfe\xff\0a"sv), "utf-16be");
    EXPECT_EQ(name_of("a\0b\0"sv), "utf-16le");
    EXPECT_EQ(name_of("\0a\0b"sv), "utf-16be");
    for (const auto each : {""sv, "\xef\xbb"sv, "abcd"sv, "\0\0\0\0"sv, "a\0"sv, "a\0b"sv})
        EXPECT_EQ(name_of(each), "");
}

TEST(utf8, is_cut_between_characters) {
    EXPECT_EQ(base::first_characters("aé", 2), "a");
    EXPECT_EQ(base::first_characters("aéb", 3), "aé");
    EXPECT_EQ(base::first_characters("😀a", 3), "");
    EXPECT_EQ(base::first_characters("a\x80\x80\x80\x80\x80", 5), "a\x80\x80\x80\x80");
    EXPECT_FALSE(base::is_utf8("12345678\xed\xa0\x80"));
    EXPECT_TRUE(base::is_utf8("12345678é9"));
}

}  // namespace
}  // namespace weir::connectors::file
