// Goal: casts and choices between functions follow Postgres's rules. Method: the types that calls
// get, each checked against Postgres 15.
#include "transforms/sql/functions/resolution.hpp"

#include <gtest/gtest.h>

namespace weir::transforms::sql {
namespace {

constexpr type int4 = {type_id::int4};
constexpr type int8 = {type_id::int8};
constexpr type float8 = {type_id::float8};
constexpr type numeric = {type_id::numeric};
constexpr type dynamic = {type_id::dynamic};

std::string resolved(std::string_view name, std::vector<type> given, bool is_operator = true) {
    const auto found = resolve_call(name, given, is_operator);
    return found ? name_of(found->result) : "! " + found.error();
}

TEST(resolution, takes_the_type_that_loses_nothing) {
    EXPECT_EQ(resolved("+", {int4, int8}), "bigint");
    EXPECT_EQ(resolved("+", {int4, numeric}), "numeric");
    EXPECT_EQ(resolved("+", {numeric, float8}), "double precision");
    EXPECT_EQ(resolved("round", {int4}, false), "double precision");
    EXPECT_EQ(resolved("||", {text_type, int4}), "text");
}

TEST(resolution, lets_a_literal_be_what_stands_beside_it) {
    EXPECT_EQ(resolved("+", {unknown_type, int4}), "integer");
    EXPECT_EQ(resolved("+", {{type_id::date}, unknown_type}),
              "! operator is not unique: date + "
              "unknown; add a cast, as x::text");
    EXPECT_EQ(resolved("||", {unknown_type, unknown_type}), "text");
}

TEST(resolution, takes_values_of_records_for_numbers_where_it_calculates) {
    EXPECT_EQ(resolved("+", {dynamic, int4}), "numeric");
    EXPECT_EQ(resolved("*", {dynamic, dynamic}), "numeric");
    EXPECT_EQ(resolved("*", {dynamic, float8}), "double precision");
}

TEST(resolution, says_what_is_missing) {
    EXPECT_EQ(resolved("-", {boolean_type}), "! operator does not exist: - boolean");
    EXPECT_EQ(resolved("lower", {int4, int4}, false),
              "! function does not exist: lower(integer, integer)");
}

TEST(common_type, is_the_widest_of_one_category) {
    const type numbers[] = {int4, unknown_type, numeric, int8};
    EXPECT_EQ(common_type(numbers), numeric);
    const type mixed[] = {int4, text_type};
    EXPECT_EQ(common_type(mixed), std::nullopt);
}

}  // namespace
}  // namespace weir::transforms::sql
