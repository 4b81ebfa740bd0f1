// Goal: a delete gets the values that the statement's cascades have left in its row.
// Method: rows of one column.
#include "connectors/mysql/tables/cascaded_rows.hpp"

#include <gtest/gtest.h>

namespace weir::connectors::mysql {
namespace {

std::vector<cdc::cell> row_of(std::string_view text) {
    return {{cdc::cell::kind::text, text}};
}

std::string text_of(cascaded_rows::row row) {
    return row.empty() ? "deleted" : std::string(row.front().data);
}

TEST(mysql_cascaded_rows, follow_a_row_through_updates_to_its_delete) {
    cascaded_rows rows;
    rows.add(1, row_of("a"), row_of("b"));
    rows.add(1, row_of("b"), row_of("c"));
    EXPECT_EQ(text_of(rows.remove(2, row_of("a"))), "a");
    EXPECT_EQ(text_of(rows.remove(1, row_of("a"))), "c");
    EXPECT_EQ(text_of(rows.remove(1, row_of("a"))), "deleted");
    EXPECT_TRUE(rows.forget(1, row_of("a")));
    EXPECT_EQ(text_of(rows.remove(1, row_of("a"))), "a");
}

TEST(mysql_cascaded_rows, accept_a_row_that_returns_to_its_values) {
    cascaded_rows rows;
    rows.add(1, row_of("a"), row_of("b"));
    rows.add(1, row_of("b"), row_of("a"));
    rows.add(1, row_of("a"), row_of("a"));
    EXPECT_EQ(text_of(rows.remove(1, row_of("a"))), "a");
}

TEST(mysql_cascaded_rows, report_only_lost_updates_as_an_overflow) {
    cascaded_rows rows(1);
    rows.add(1, row_of("a"), row_of("b"));
    for (const auto* each : {"a", "b"})
        rows.remove(2, row_of(each));
    EXPECT_FALSE(rows.take_overflow(2));
    EXPECT_TRUE(rows.take_overflow(1));
    EXPECT_FALSE(rows.take_overflow(1));
}

}  // namespace
}  // namespace weir::connectors::mysql
