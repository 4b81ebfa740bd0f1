// Goal: an error of the syntax hides no other one, and says what to write; Connect's keys may stand
// bare. Method: texts with mistakes; the errors and the values that are read in spite of them.
#include <gtest/gtest.h>

#include "config/document.hpp"

namespace weir::config {
namespace {

std::vector<std::string> errors_of(std::string_view text) {
    std::vector<std::string> out;
    for (const auto& each : read_document(text, "f").errors)
        out.push_back(
            each.place + " " +
            each.reason.substr(each.reason.rfind("; ") + (each.reason.contains("; ") ? 2 : 1)));
    return out;
}
using texts = std::vector<std::string>;

TEST(toml_repair, all_errors_of_the_syntax_are_listed_with_what_to_write) {
    EXPECT_EQ(errors_of("[a]\nx = True\ny = 1\nz = word\n[b]\ns = \u201ct\u201d\nk: 1\n"
                        "e = \"\\d\"\nu = \"abc\nv = /a/b\n"),
              (texts{"f:2:5 write true or false in lowercase", "f:4:5 put the string in quotes",
                     "f:6:5 replace the typographic quotes with \" or '", "f:7:2 write key = value",
                     "f:8:7 put strings with backslashes in single quotes, for example '^\\d+'",
                     "f:9:9 the closing quote is missing", "f:10:5 put the string in quotes"}));
}

TEST(toml_repair, code_fences_and_carriage_returns_are_named) {
    EXPECT_EQ(errors_of("```toml\n[a]\n```\n").at(0), "f:1:1 remove the Markdown code fence");
    EXPECT_EQ(errors_of("[a]\rx = 1\r").at(0), "f:1:5 save the file with LF or CRLF line endings");
}

TEST(toml_repair, what_has_no_end_is_told_where_it_begins) {
    const texts wanted = {"f:2:1 unterminated value: a closing quote or bracket is missing"};
    EXPECT_EQ(errors_of("[a]\nx = [\"a\",\n\"b\"\n\ny = 1\n[b]\nz = 2\n"), wanted);
    EXPECT_EQ(errors_of("[a]\nx = \"\"\"\ny = 1\n[b]\nz = 2\n"), wanted);
    EXPECT_EQ(errors_of("[a]\nx = {\n  y = 1,\n  z = 2,\n}\nw = 3\n"),
              (texts{"f:2:6 an inline table must be on one line, or be written as [table]"}));
}

TEST(toml_repair, the_rest_is_read) {
    const auto made =
        read_document("[a\nx = 1\n[b]\ny = yes\nz = 3\n[b]\nw = 1\n[c]\nv = 4\n", "f");
    EXPECT_EQ(made.errors.size(), 3U);
    const auto* b = find_entry(made.root, "b");
    ASSERT_NE(b, nullptr);
    EXPECT_EQ(find_entry(b->value, "y")->value.kind, value_kind::date);
    EXPECT_EQ(find_entry(b->value, "z")->value.place, "f:5:5");
    EXPECT_EQ(find_entry(find_entry(made.root, "c")->value, "v")->value.integer, 4);
    EXPECT_EQ(made.unread, (texts{"f:1:", "f:4:", "f:6:"}));
}

TEST(toml_repair, a_key_may_stand_beside_the_keys_below_it) {
    for (const auto* text : {"[s]\ntopics = \"a\"\ntopics.regex = \"b\"\n",
                             "[s]\ntopics.regex = \"b\"\ntopics = \"a\"\n"}) {
        const auto made = read_document(text, "f");
        EXPECT_TRUE(made.errors.empty()) << made.errors[0].text();
        const auto all = flattened(find_entry(made.root, "s")->value);
        ASSERT_EQ(all.size(), 2U);
        for (const auto& each : all)
            EXPECT_EQ(each.value->text, each.name == "topics" ? "a" : "b");
    }
    const auto placed = read_document("[s]\na = 1\na.b = \"x\"\n", "f");
    EXPECT_EQ(flattened(find_entry(placed.root, "s")->value)[1].value->place, "f:3:7");
    EXPECT_EQ(errors_of("[s]\na = 1\na = 2\n").size(), 1U);
}

TEST(toml_repair, any_bytes_end) {
    for (const std::string_view text :
         {std::string_view("\xff\xfe[\0a\0", 6), std::string_view("\0", 1), std::string_view("[:"),
          std::string_view("\"\"\"\n\n"), std::string_view("]\n]\n]"), std::string_view("a=[[[[")})
        EXPECT_FALSE(read_document(text, "f").errors.empty());
}

}  // namespace
}  // namespace weir::config
