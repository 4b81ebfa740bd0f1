// Goal: a transform behaves the same whether its values pass through WITH and subqueries or not.
// Method: records and events by hand, results as text.
#include "tests/unit/transforms/streams/transformed.hpp"

namespace weir::transforms::streams {
namespace {

constexpr auto user = R"({"id":7,"password":"x","items":[{"sku":"a"}]})";

lines after_update(const std::string& sql, std::string_view before,
                   data::stream_format format = data::stream_format::rows) {
    const auto event =
        fmt::format(R"({{"before":{},"after":{{"id":1,"v":20}},"source":{{}},"op":"u"}})", before);
    return transformed({.sql = sql, .format = format}, {{.key = R"({"id":1})", .value = event}});
}

TEST(a_whole_row, is_a_value_and_no_tombstone) {
    EXPECT_THAT(over("SELECT to_jsonb(u) - 'password' - 'items' AS _value FROM t u", user),
                ElementsAre(R"(out - {"id":7})"));
    for (const auto* sql : {"SELECT u AS _value FROM t u", "SELECT t AS _value FROM t"})
        EXPECT_THAT(over(sql, user), ElementsAre(std::string("out - ") + user));
}

TEST(a_star, passes_on_the_names_of_a_subquery) {
    EXPECT_THAT(
        over("WITH a AS (SELECT id AS _key, 'x' AS _topic, id FROM t) SELECT * FROM a", user),
        ElementsAre(R"(x 7 {"id":7})"));
    EXPECT_THAT(over("WITH a AS (SELECT *, 0 AS password, 0 AS items FROM t) "
                     "INSERT INTO y SELECT *, 1 AS items FROM a",
                     user),
                ElementsAre(R"(y - {"id":7,"password":0,"items":1})"));
    EXPECT_THAT(over("SELECT * FROM t, jsonb_array_elements(a) x, jsonb_array_elements(b) y", user),
                ElementsAre(HasSubstr(R"(two columns are named "value")")));
}

TEST(a_view_through_with, removes_a_row_that_may_have_been_in_it) {
    const auto* sql =
        "WITH a AS (SELECT id, coalesce(v, 99) * 2 AS w FROM t) "
        "SELECT id FROM a WHERE w < 10";
    EXPECT_THAT(after_update(sql, R"({"id":1,"v":1})"), ElementsAre(R"(out {"id":1} -)"));
    EXPECT_THAT(after_update(sql, "null"), ElementsAre(R"(out {"id":1} -)"));
    EXPECT_THAT(after_update(sql, R"({"id":1,"v":30})"), IsEmpty());
    const auto* exists = "SELECT id FROM t WHERE EXISTS (SELECT FROM generate_series(v::int, 9))";
    EXPECT_THAT(after_update(exists, "null"), ElementsAre(R"(out {"id":1} -)"));
}

TEST(a_view_through_with, computes_the_old_and_the_new_row_of_an_event) {
    EXPECT_THAT(after_update("WITH a AS (SELECT v * 2 AS w FROM t) SELECT w FROM a",
                             R"({"id":1,"v":1})", data::stream_format::debezium),
                ElementsAre(HasSubstr(R"({"before":{"w":2},"after":{"w":40},)")));
}

TEST(a_misspelt_member, is_reported_below_a_function_or_a_subquery) {
    const auto warns = ElementsAre(testing::_, HasSubstr(R"("skuu" in item; did you mean "sku"?)"));
    EXPECT_THAT(over("SELECT item.skuu FROM t, unnest(items) item", user), warns);
    EXPECT_THAT(over("SELECT item ->> 'skuu' AS s FROM (SELECT items[1] item FROM t) s", user),
                warns);
}

}  // namespace
}  // namespace weir::transforms::streams
