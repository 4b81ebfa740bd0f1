// Goal: a request of `weir snapshot` selects the right tables, is stored whole, and its condition
// reads nothing but the visible columns of a row. Method: lists of valid and invalid input.
#include "connectors/postgres/source/snapshot/request.hpp"

#include <gtest/gtest.h>

namespace weir::connectors::postgres {
namespace {

std::expected<std::string, std::string> condition_sql(std::string_view text) {
    const relation table = {
        .table = "orders",
        .columns = {{"id"}, {"A \"b"}, {"version"}, {"email"}, {"text"}, {"between"}}};
    return sql_of_condition(text, table, [](const relation&, const column& each) {
        return each.name == "email" || each.name == "text" || each.name == "between";
    });
}

TEST(snapshot_condition, is_written_again_token_by_token) {
    EXPECT_EQ(condition_sql("ID NOT BETWEEN -1 AND 2.5"), R"(( "id" not between - 1 and 2.5 ))");
    EXPECT_EQ(
        condition_sql(R"(lower("A ""b"::text)<>'it''s;--')"),
        R"(( pg_catalog.lower( "A ""b" :: text ) <> )" + connection::literal("it's;--") + " )");
    EXPECT_TRUE(condition_sql("version > now() - interval '1 day' or id = any(array[1, 2])"));
}

TEST(snapshot_condition, is_one_expression) {
    for (const auto* each : {" ", "true; select 1", "true) or (true", "(true", "true --", "1 /* */",
                             "'open", "id = $1", "$$a$$ = 'a'", "E'a' = 'a'", "true order by 1"})
        EXPECT_FALSE(condition_sql(each)) << each;
    EXPECT_FALSE(condition_sql(std::string(20'000, '1')));
    EXPECT_FALSE(condition_sql(std::string("'\0'", 3)));
}

TEST(snapshot_condition, reaches_no_other_function_table_or_column) {
    for (const auto* each :
         {"version() = ''", "\"version\" ()", "version 'a'", "id.abs", "id::regclass",
          "id::\"version\"", "id in (select 1)", "id in (table other)", "email = ''",
          "\"email\" = ''", "text = ''", "not between = 1", "orders::text = ''", "xmin = 1",
          "current_user = ''", "coalesce = 1"})
        EXPECT_FALSE(condition_sql(each)) << each;
}

TEST(snapshot_condition, is_stored_with_the_queue) {
    const backfill_state state = {
        {{.schema = "s", .name = "t", .after = {"7"}, .condition = "a ? 'b'"},
         {.schema = "s", .name = "u"}}};
    EXPECT_EQ(state.to_text(), "1:s1:t1;1:7?7:a ? 'b'1:s1:u0;");
    EXPECT_EQ(backfill_state::from_text(state.to_text()).value().to_text(), state.to_text());
    EXPECT_FALSE(backfill_state::from_text("1:s1:t0;?9:a"));
}

TEST(snapshot_request, rejects_what_would_silently_read_other_rows) {
    for (const auto* each :
         {"{", "[]", R"({"tables":[]})", R"({"tables":[1]})", R"({"tables":["a"],"where":1})",
          R"({"tables":["a"],"where":""})", R"({"tables":["a"],"filter":"true"})"})
        EXPECT_FALSE(parse_snapshot_request(each)) << each;
}

TEST(snapshot_request, names_the_tables_that_have_topics) {
    std::vector<table_facts> all(2);
    all[0] = {.of = {.id = 1, .schema = "public", .table = "orders"}, .kind = 'p'};
    all[1] = {.of = {.id = 2, .schema = "public", .table = "may"}, .is_leaf = true, .root = 1};
    all[1].ancestors.push_back({.id = 1, .schema = "public", .table = "orders"});
    using list = std::vector<const table_facts*>;
    EXPECT_EQ(requested_tables({{"orders", "public.m*"}}, all, false), list{&all.back()});
    EXPECT_EQ(requested_tables({{"orders"}}, all, true), list{&all.front()});
    EXPECT_TRUE(requested_tables({{"order"}}, all, true).error().ends_with("mean public.orders?"));
}

}  // namespace
}  // namespace weir::connectors::postgres
