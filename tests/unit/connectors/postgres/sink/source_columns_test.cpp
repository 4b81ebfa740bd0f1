// Goal: each definition of a source table is compared with that table's own earlier ones.
// Method: a series of definitions, and the changes that are marked in the last.
#include "connectors/postgres/sink/source_columns.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace weir::connectors::postgres {
namespace {

std::vector<column_ddl> last_changes(const std::vector<column_numbers>& definitions) {
    column_numbers known;
    std::vector<column_ddl> out;
    for (const auto& definition : definitions) {
        table_outline outline;
        for (const auto& [name, number] : definition)
            outline.columns.push_back({.name = name, .type = "integer", .number = number});
        mark_changes(known, outline);
        known = next_numbers(std::move(known), outline);
        out.clear();
        for (const auto& each : outline.columns)
            out.push_back(each.change);
    }
    return out;
}

TEST(source_columns, a_new_name_is_a_rename_only_if_its_number_is_known) {
    EXPECT_THAT(last_changes({{{"a", 1}, {"b", 2}}, {{"a", 1}, {"c", 2}, {"d", 3}}}),
                testing::ElementsAre(column_ddl::none, column_ddl::renamed, column_ddl::added));
}

TEST(source_columns, a_name_with_another_number_is_replaced) {
    EXPECT_THAT(last_changes({{{"a", 1}, {"b", 2}}, {{"a", 2}, {"b", 1}}}),
                testing::ElementsAre(column_ddl::replaced, column_ddl::replaced));
    EXPECT_THAT(last_changes({{{"a", 1}, {"b", 2}}, {{"a", 1}}, {{"a", 1}, {"b", 3}}}),
                testing::ElementsAre(column_ddl::none, column_ddl::replaced));
}

TEST(source_columns, a_column_may_return_to_its_former_name) {
    EXPECT_THAT(last_changes({{{"a", 1}}, {{"b", 1}}, {{"a", 1}}}),
                testing::ElementsAre(column_ddl::renamed));
}

TEST(source_columns, an_unknown_number_is_no_change_unless_the_former_one_has_moved) {
    EXPECT_THAT(last_changes({{{"a", 1}}, {{"a", 0}}}), testing::ElementsAre(column_ddl::none));
    EXPECT_THAT(last_changes({{{"a", 0}}, {{"a", 1}}}), testing::ElementsAre(column_ddl::none));
    EXPECT_THAT(last_changes({{{"a", 1}}, {{"a", 0}, {"b", 1}}}),
                testing::ElementsAre(column_ddl::replaced, column_ddl::renamed));
}

}  // namespace
}  // namespace weir::connectors::postgres
