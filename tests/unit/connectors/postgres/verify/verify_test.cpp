// Goal: `weir verify` says which columns it leaves out. Method: plans for small tables.
#include <gtest/gtest.h>

#include "connectors/postgres/verify/table_plan.hpp"

namespace weir::connectors::postgres::verify {
namespace {

TEST(verify_plan, names_the_columns_that_it_leaves_out) {
    const typed_column id = {"id", "integer", "int4", 'N'};
    const typed_column email = {.name = "email", .type = "text", .is_hidden = true};
    sourced_table table = {.columns = {id, email, {"day", "date", "date", 'D'}}, .key = {"id"}};
    const copied_table copy = {
        .from = "t", .columns = {id, email, {"day", "integer", "int4", 'N'}, {"own", "text"}}};
    const auto plan = plan_table(table, copy, {});
    EXPECT_EQ(plan.columns, table.key);
    EXPECT_EQ(plan.uncompared.size(), 2U);
    EXPECT_TRUE(plan.can_look_up);
    EXPECT_FALSE(plan.may_be_late);
    table.key.emplace_back("email");
    EXPECT_TRUE(plan_table(table, copy, {}).key.empty());
}

TEST(verify_plan, names_the_columns_that_the_copy_lacks) {
    const typed_column id = {"id", "integer", "int4", 'N'};
    const sourced_table table = {.columns = {id, {"name", "text", "text"}},
                                 .generated = {{"loud", "text", "text"}}};
    const auto plan = plan_table(table, {.from = "t", .columns = {id}}, {});
    EXPECT_EQ(plan.absent, (std::vector<std::string>{"name", "loud"}));
    EXPECT_TRUE(plan.may_be_late);
}

}  // namespace
}  // namespace weir::connectors::postgres::verify
