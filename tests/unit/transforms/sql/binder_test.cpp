// Goal: names and literals of an expression mean what a user of Postgres expects, also over records
// that have no schema, and a mistake has its place. Method: expressions as text over records; that
// each function does what Postgres does is for tests/differential.
#include <gtest/gtest.h>

#include "tests/unit/transforms/sql/evaluated.hpp"

namespace weir::transforms::sql {
namespace {

const std::string line =
    R"({"level": "error", "ms": 12.5, "count": 3, "ok": true, "gone": null,
        "resp": {"ms": "40", "tags": ["a", "b"]}, "at": "2026-12-23T08:00:00Z"})";

TEST(values_of_records, become_what_the_expression_needs) {
    EXPECT_EQ(over(line, "level"), "= error");
    EXPECT_EQ(over(line, "level = 'error'"), "= true");
    EXPECT_EQ(over(line, "ms / 5"), "= 2.5000000000000000");
    EXPECT_EQ(over(line, "ms > 12"), "= true");
    EXPECT_EQ(over(line, "count + 1"), "= 4");
    EXPECT_EQ(over(line, "count * 2.5::float8"), "= 7.5");
    EXPECT_EQ(over(line, "ok AND NOT false"), "= true");
    EXPECT_EQ(over(line, "upper(level) || '!'"), "= ERROR!");
    EXPECT_EQ(over(line, "at::timestamptz + interval '1 hour'"), "= 2026-12-23 09:00:00+00");
    EXPECT_EQ(over(line, "count IN (1, 3)"), "= true");
    EXPECT_EQ(over(line, "ms > count"), "= true");
    EXPECT_EQ(over(line, "level::int"), "! invalid input syntax for type numeric: \"error\"");
}

TEST(values_of_records, are_null_where_the_record_has_none) {
    EXPECT_EQ(over(line, "gone"), "null");
    EXPECT_EQ(over(line, "gone IS NULL AND nothing IS NULL"), "= true");
    EXPECT_EQ(over(line, "coalesce(gone, level)"), "= error");
    EXPECT_EQ(over(line, "resp.nothing.more"), "null");
}

TEST(members, are_found_by_dots_and_by_the_operators_of_json) {
    EXPECT_EQ(over(line, "resp.ms::int + 2"), "= 42");
    EXPECT_EQ(over(line, "(resp->>'ms')::float8 / 1000"), "= 0.04");
    EXPECT_EQ(over(line, "resp->'tags'->>1"), "= b");
    EXPECT_EQ(over(line, "t.resp.tags"), R"(= ["a", "b"])");
    EXPECT_EQ(over(line, "'b' = ANY (resp.tags)"), "= true");
}

TEST(records, that_are_no_objects_have_a_message) {
    EXPECT_EQ(over("GET /a 200", "split_part(message, ' ', 3)::int"), "= 200");
    EXPECT_EQ(over("[1, 2]", "message"), "= [1, 2]");
    EXPECT_EQ(evaluated("message", {.topic = "t"}), "null");
}

TEST(records, have_columns_of_their_own) {
    const topic_record record{
        .topic = "t", .partition = 3, .offset = 7, .timestamp_ms = 1500, .key = "k", .value = "{}"};
    EXPECT_EQ(evaluated("_topic || _partition || _offset || _key", record), "= t37k");
    EXPECT_EQ(evaluated("_timestamp", record), "= 1970-01-01 00:00:01.5+00");
}

TEST(events_of_debezium, are_the_row_that_they_are_about) {
    const std::string update =
        R"({"before": {"id": 1, "state": "a"}, "after": {"id": 1, "state": "b"}, "source": {},
            "op": "u", "ts_ms": 1})";
    EXPECT_EQ(over(update, "_op || ' ' || state"), "= u b");
    const std::string removal =
        R"({"before": {"id": 1, "state": "b"}, "after": null, "source": {}, "op": "d"})";
    EXPECT_EQ(over(removal, "_op || ' ' || state"), "= d b");
    EXPECT_EQ(over(R"({"schema": {}, "payload": {"id": 5}})", "id"), "= 5");
}

TEST(mistakes, have_their_place) {
    EXPECT_EQ(evaluated("1 + foo(2)"), "4! function does not exist: foo(integer)");
    EXPECT_EQ(evaluated("1 + "), "4! syntax error at end of input");
    EXPECT_EQ(evaluated("lower('ä', 'x'::integer)"),
              "12! invalid input syntax for type integer: \"x\"");
    EXPECT_EQ(evaluated("1 FORM t"), "7! syntax error at or near \"t\"");
    EXPECT_EQ(evaluated("true AND 1"), "9! argument of AND must be type boolean, not type integer");
    EXPECT_EQ(evaluated("(SELECT 1)"), "0! a subquery is not supported");
    EXPECT_EQ(evaluated("row_number() OVER ()"),
              "0! row_number() OVER (...) is not supported here: it belongs in the select "
              "list or ORDER BY of a select over a topic");
    EXPECT_EQ(evaluated("x::money"), "3! type \"money\" does not exist");
    EXPECT_EQ(evaluated(std::string(3000, '(') + "1" + std::string(3000, ')')), "= 1");
    std::string deep = "x";
    for (int index = 0; index < 600; ++index)
        deep.insert(0, "-(").append(")");
    EXPECT_EQ(evaluated(deep), "0! the expression is nested too deep");
}

// The parse tree is read in parts, so every kind of node must be found at every depth.
TEST(long_chains, are_evaluated_up_to_the_limit_and_refused_beyond_it) {
    std::string chain = "CASE WHEN 2 IN (1, 2) AND true THEN ('{7}'::int[])[1] + length('ab') END";
    for (int links = 0; links < 5000; ++links, chain += " + 1") {
        if (links < 40 || links == 490)
            EXPECT_EQ(evaluated(chain), "= " + std::to_string(9 + links));
    }
    EXPECT_EQ(evaluated(chain), "0! the expression is nested too deep");
}

}  // namespace
}  // namespace weir::transforms::sql
