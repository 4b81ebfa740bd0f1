// Goal: a delete gets the values that the statement's cascades have left in its row.
// Method: rows of one column.
#include "connectors/mysql/tables/cascaded_rows.hpp"

#include <gtest/gtest.h>

namespace weir::connectors::mysql {
namespace {

// An empty text stands for no row. Returns the corrected former value, and a ? if it is doubtful.
std::string follow(cascaded_rows& rows, std::pair<std::string_view, std::string_view> texts,
                   cascaded_rows::change logged = {}) {
    const cdc::cell cells[] = {{cdc::cell::kind::text, texts.first},
                               {cdc::cell::kind::text, texts.second}};
    if (!texts.first.empty()) logged.before = std::span(cells).first(1);
    if (!texts.second.empty()) logged.after = std::span(cells).last(1);
    const auto out = rows.follow(logged);
    if (out.is_repeated) return "repeated";
    return std::string(out.before.empty() ? "" : out.before.front().data) +
           (out.is_doubtful ? "?" : "");
}

const cascaded_rows::change cascade = {.changes_foreign_key = true};

TEST(mysql_cascaded_rows, follow_a_row_through_updates_to_its_delete) {
    cascaded_rows rows;
    EXPECT_EQ(follow(rows, {"a", "b"}, cascade), "a");
    EXPECT_EQ(follow(rows, {"b", "c"}, cascade), "b");
    EXPECT_EQ(follow(rows, {"a", ""}, {.table = 1}), "a");
    EXPECT_EQ(follow(rows, {"a", ""}), "c");
    EXPECT_EQ(follow(rows, {"a", ""}), "repeated");
    EXPECT_EQ(follow(rows, {"", "a"}), "");
    EXPECT_EQ(follow(rows, {"a", ""}), "a");
    rows.clear();
    EXPECT_EQ(follow(rows, {"a", ""}), "a");
}

TEST(mysql_cascaded_rows, accept_a_row_that_returns_to_its_values) {
    cascaded_rows rows;
    follow(rows, {"a", "b"}, cascade);
    follow(rows, {"b", "a"}, cascade);
    follow(rows, {"a", "a"}, cascade);
    EXPECT_EQ(follow(rows, {"a", ""}), "a");
}

TEST(mysql_cascaded_rows, doubt_an_update_of_outdated_values) {
    cascaded_rows rows;
    follow(rows, {"a", "b"}, cascade);
    EXPECT_EQ(follow(rows, {"a", "c"}), "a?");
}

TEST(mysql_cascaded_rows, doubt_equal_deletes_without_a_key_only_in_a_parent_table) {
    for (const bool is_parent : {false, true}) {
        cascaded_rows rows;
        const cascaded_rows::change keyless = {.has_key = false, .is_parent = is_parent};
        EXPECT_EQ(follow(rows, {"a", ""}, keyless), "a");
        EXPECT_EQ(follow(rows, {"a", ""}, keyless), is_parent ? "a?" : "a");
    }
}

TEST(mysql_cascaded_rows, doubt_one_delete_of_a_table_whose_updates_were_dropped) {
    cascaded_rows rows(1);
    follow(rows, {"a", "b"}, cascade);
    EXPECT_EQ(follow(rows, {"a", ""}, {.table = 1}), "a");
    EXPECT_EQ(follow(rows, {"b", ""}, {.table = 1}), "b");
    EXPECT_EQ(follow(rows, {"a", ""}), "a?");
    EXPECT_EQ(follow(rows, {"c", ""}), "c");
}

}  // namespace
}  // namespace weir::connectors::mysql
