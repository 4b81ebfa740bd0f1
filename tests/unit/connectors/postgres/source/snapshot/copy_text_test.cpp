// Goal: COPY's text format is read as the manual has it, whatever bytes come, fast. Method: rows by
// hand; random values written by the format's rules and read back.
#include <gtest/gtest.h>

#include <random>
#include <string>
#include <vector>

#include "connectors/postgres/source/snapshot/copy_text.hpp"

namespace weir::connectors::postgres {
namespace {

std::vector<std::string> parse(std::string text, std::size_t columns, std::size_t* size = nullptr) {
    std::vector<cell> cells(columns);
    const auto got = parse_copy_row(text.data(), text.data() + text.size(), cells);
    if (size != nullptr) *size = got;
    if (got == 0) return {"refused"};
    std::vector<std::string> out;
    for (const auto& each : cells)
        out.push_back(each.is == cell::kind::null ? "<null>" : std::string(each.data));
    return out;
}

using texts = std::vector<std::string>;

TEST(copy_text, divides_fields_at_tabs_and_rows_at_newlines) {
    std::size_t size = 0;
    EXPECT_EQ(parse("1\tab\t\nnext\n", 3, &size), (texts{"1", "ab", ""}));
    EXPECT_EQ(size, 6U);
    EXPECT_EQ(parse("\n", 1), texts{""});
    EXPECT_EQ(parse("\n", 0, &size), texts{});
    EXPECT_EQ(size, 1U);
}

TEST(copy_text, tells_null_from_its_text) {
    EXPECT_EQ(parse("\\N\tN\t\\\\N\t\\N\n", 4), (texts{"<null>", "N", "\\N", "<null>"}));
}

TEST(copy_text, takes_escapes_back) {
    EXPECT_EQ(parse("a\\tb\\nc\\\\d\\re\\bf\\fg\\v\tlast one\\n\n", 2),
              (texts{"a\tb\nc\\d\re\bf\fg\v", "last one\n"}));
    EXPECT_EQ(parse("\\101\\x42\\x4\\.\\,\n", 1), (texts{"AB\x04.,"}));
}

TEST(copy_text, refuses_rows_of_another_number_of_fields) {
    for (const auto* each : {"1\t2", "1\n", "1\t2\t3\n", "", "1\t2\\", "\\N"})
        EXPECT_EQ(parse(each, 2), texts{"refused"}) << each;
}

std::string written(const std::string& value) {
    std::string out;
    for (const char each : value) {
        const std::string_view special = "\b\f\n\r\t\v\\";
        const auto at = special.find(each);
        if (at == special.npos) {
            out += each;
        } else {
            out += '\\';
            out += "bfnrtv\\"[at];
        }
    }
    return out;
}

TEST(copy_text, reads_back_whatever_was_written) {
    std::mt19937 random(7);
    const auto below = [&](std::size_t limit) { return random() % limit; };
    for (int round = 0; round < 20'000; ++round) {
        texts values(1 + below(6));
        std::string row;
        for (auto& each : values) {
            if (!row.empty() || &each != values.data()) row += '\t';
            if (below(5) == 0) {
                each = "<null>";
                row += "\\N";
                continue;
            }
            for (auto left = below(40); left > 0; --left)
                each += "ab\t\n\\\r\x80\xff N"[below(10)];
            row += written(each);
        }
        row += "\n";
        ASSERT_EQ(parse(row + "more", values.size()), values) << row;
    }
}

}  // namespace
}  // namespace weir::connectors::postgres
