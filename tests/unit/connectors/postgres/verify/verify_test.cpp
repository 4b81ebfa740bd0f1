// Goal: `weir verify` says which columns it leaves out, and `weir cutover` what a copy lacks.
// Method: plans and definitions of small tables.
#include <gtest/gtest.h>

#include "connectors/postgres/verify/definition_gaps.hpp"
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

std::vector<definition_gap> gaps_of(std::string_view source, const copy_definition& copy) {
    return find_gaps(*base::json::value::parse(source), copy,
                     {[](std::string_view column) { return std::string(column); },
                      [](const target_name& table) { return std::optional(table); }});
}

TEST(definition_gaps, only_a_unique_index_on_the_same_columns_stands_for_a_unique_one) {
    constexpr auto source = R"({"indexes": [{"name": "plain", "columns": ["a"]},
        {"name": "single", "columns": ["a"], "is_unique": true},
        {"name": "PRIMARY", "columns": ["b", "a"], "is_unique": true, "is_primary": true}]})";
    const auto gaps = gaps_of(source, {.name = {"s", "t"}, .indexes = {{{"a", "b"}, true, true}}});
    ASSERT_EQ(gaps.size(), 1U);
    EXPECT_EQ(gaps[0].sql, R"(CREATE UNIQUE INDEX ON "s"."t" ("a");)");
    EXPECT_EQ(gaps_of(source, {.name = {"s", "t"}}).back().needs, definition_gap::remedy::required);
}

TEST(definition_gaps, keeps_the_defaults_and_sequences_of_the_copy) {
    constexpr auto source = R"({"columns": [{"name": "a", "next_value": "7"},
        {"name": "b", "default": "x"}, {"name": "c", "expression": "default"}]})";
    const auto gaps = gaps_of(
        source,
        {.name = {"s", "t"},
         .columns = {{"a", "integer", "s.own", true}, {"b", "text", "", true}, {"c", "text"}}});
    ASSERT_EQ(gaps.size(), 2U);
    EXPECT_TRUE(gaps[0].sql.starts_with("SELECT setval("));
    EXPECT_EQ(gaps[1].needs, definition_gap::remedy::required);
}

TEST(definition_gaps, notes_an_identity_that_only_the_copy_has) {
    const auto gaps = gaps_of(R"({"columns": [{"name": "a"}]})",
                              {.name = {"s", "t"}, .columns = {{"a", "integer", "s.own", true}}});
    ASSERT_EQ(gaps.size(), 1U);
    EXPECT_EQ(gaps[0].text, "column a counts only in the copy");
}

bool is_safe(std::string_view source, copy_definition::column column) {
    copy_definition copy = {.name = {"s", "t"}};
    copy.stored.columns.push_back({.name = column.name, .cast_type = column.type});
    column.has_default = !column.default_sql.empty();
    copy.columns.push_back(std::move(column));
    copy.is_same_value = [](const auto&, const auto&) { return false; };
    const auto gaps = gaps_of(R"({"columns": [{"name": "a", )" + std::string(source) + "}]}", copy);
    return std::ranges::count(gaps, definition_gap::remedy::required, &definition_gap::needs) == 0;
}

TEST(definition_gaps, an_identity_is_not_safe_in_place_of_a_default) {
    copy_definition copy = {.name = {"s", "t"}, .columns = {{"a", "integer", "s.own", true}}};
    for (const std::string member : {"default", "expression"}) {
        const auto gaps =
            gaps_of(R"({"columns": [{"name": "a", ")" + member + R"(": "7"}]})", copy);
        ASSERT_EQ(gaps.size(), 1U);
        EXPECT_EQ(gaps[0].needs, definition_gap::remedy::required);
    }
}

TEST(definition_gaps, a_column_that_rounds_is_not_safe) {
    EXPECT_FALSE(is_safe(R"("type": "double precision")", {"a", "integer"}));
    EXPECT_FALSE(is_safe(R"x("type": "numeric(5,2)")x", {"a", "bigint"}));
    EXPECT_TRUE(is_safe(R"x("type": "numeric(20,0)")x", {"a", "bigint"}));
    EXPECT_TRUE(is_safe(R"x("type": "numeric(15,2)")x", {"a", "double precision"}));
    EXPECT_FALSE(is_safe(R"x("type": "numeric(16,2)")x", {"a", "double precision"}));
}

TEST(definition_gaps, a_datetime_in_utc_may_still_be_rounded) {
    constexpr auto type = "timestamp(0) with time zone";
    copy_definition copy = {.name = {"s", "t"}, .columns = {{"a", type}}, .is_datetime_utc = true};
    copy.stored.columns.push_back({.name = "a",
                                   .cast_type = "timestamp with time zone",
                                   .family = type_family::timestamp,
                                   .base_type = type});
    const auto gaps = gaps_of(
        R"x({"columns": [{"name": "a", "type": "timestamp(6) without time zone"}]})x", copy);
    ASSERT_EQ(gaps.size(), 1U);
    EXPECT_EQ(gaps[0].needs, definition_gap::remedy::required);
    EXPECT_TRUE(gaps[0].sql.ends_with("TYPE timestamp(6) with time zone;"));
}

TEST(definition_gaps, another_default_is_not_safe) {
    const auto with = [](const char* sql) {
        return copy_definition::column{.name = "a", .type = "text", .default_sql = sql};
    };
    EXPECT_TRUE(is_safe(R"("default": "0")", with("(0)::bigint")));
    EXPECT_TRUE(is_safe(R"("default": "it's")", with("'it''s'::text")));
    EXPECT_FALSE(is_safe(R"("default": "it")", with("'it''s'::text")));
    EXPECT_TRUE(is_safe(R"("defaults_to_now": true)", with("now()")));
    EXPECT_FALSE(is_safe(R"("default": "a")", with("('a'::text || (1)::text)")));
    for (const auto* each : {"(now() + '1 day')", "CURRENT_DATE", "date_trunc('day', now())",
                             "(now() AT TIME ZONE 'utc'::text)", "timezone('utc'::text, now())"})
        EXPECT_FALSE(is_safe(R"("defaults_to_now": true)", with(each))) << each;
}

TEST(definition_gaps, a_cast_that_may_change_the_default_is_not_safe) {
    const auto with = [](const char* type, const char* sql) {
        return copy_definition::column{.name = "a", .type = type, .default_sql = sql};
    };
    EXPECT_FALSE(is_safe(R"("default": "1.5")", with("numeric(4,2)", "(1.5)::integer")));
    EXPECT_FALSE(is_safe(R"("default": "16777217")", with("bigint", "(16777217)::real")));
    EXPECT_FALSE(is_safe(R"("default": "0.1")", with("double precision", "'0.1'::real")));
    EXPECT_FALSE(is_safe(R"("default": "a ")", with("text", "'a '::bpchar")));
    EXPECT_TRUE(is_safe(R"("default": "a")", with("character(2)", "'a'::bpchar")));
    EXPECT_TRUE(is_safe(R"("default": "-1.5")", with("real", "'-1.5'::numeric")));
    EXPECT_TRUE(is_safe(R"("default": "1.5")", with("real", "(1.5)::real")));
    EXPECT_TRUE(is_safe(R"("default": "ab")", with("character(2)", "'ab'::character(2)")));
    EXPECT_TRUE(
        is_safe(R"("defaults_to_now": true)",
                with("timestamp(6) without time zone", "(now())::timestamp without time zone")));
}

TEST(definition_gaps, a_default_time_needs_the_digits_of_the_source) {
    const auto keeps = [](int digits, const char* sql) {
        const auto type = "timestamp(" + std::to_string(digits) + ") with time zone";
        return is_safe(R"("defaults_to_now": true, "type": ")" + type + '"',
                       {.name = "a", .type = type, .default_sql = sql});
    };
    for (const auto& [digits, sql] : {std::pair(0, "date_trunc('second'::text, CURRENT_TIMESTAMP)"),
                                      std::pair(3, "date_trunc('milliseconds'::text, now())"),
                                      std::pair(2, "CURRENT_TIMESTAMP(2)")}) {
        EXPECT_TRUE(keeps(digits, sql)) << sql;
        EXPECT_FALSE(keeps(digits + 1, sql)) << sql;
    }
}

}  // namespace
}  // namespace weir::connectors::postgres::verify
