// Goal: a transform filters, projects, routes and splits records, and refuses by name what it does
// not support. Method: single records by hand, results as text.
#include "tests/unit/transforms/streams/transformed.hpp"

namespace weir::transforms::streams {
namespace {

TEST(sql_transform, filters_and_projects) {
    const std::string sql = "SELECT msg AS m, (r->>'ms')::float8 / 1000 AS s FROM t WHERE n > -2";
    EXPECT_THAT(over(sql, R"({"n":-1,"msg":"a\"b","r":{"ms":250}})"),
                ElementsAre(R"(out - {"m":"a\"b","s":0.25})"));
    EXPECT_THAT(over(sql, R"({"n":-2})"), IsEmpty());
    EXPECT_THAT(over(sql, "{}"), IsEmpty());
    EXPECT_THAT(over("SELECT 0 AS a, -7 AS b, - /* 1 */ (3) AS c FROM t", "{}"),
                ElementsAre(R"(out - {"a":0,"b":-7,"c":-3})"));
}

TEST(sql_transform, lets_a_named_column_replace_a_member_of_the_star) {
    EXPECT_THAT(over("SELECT *, 'x' AS b, 1 AS d FROM t", R"({"c":1,"b":2,"a":3})"),
                ElementsAre(R"(out - {"c":1,"b":"x","a":3,"d":1})"));
    EXPECT_THAT(over("SELECT 'x' AS b, r.* FROM t", R"({"r":{"b":2,"a":3}})"),
                ElementsAre(R"(out - {"b":"x","a":3})"));
}

TEST(sql_transform, keeps_key_time_and_headers_unless_they_are_selected) {
    const data::record_header headers[] = {{"h", "1"}, {"h", "2"}};
    const data::topic_record record{
        .timestamp_ms = 5, .key = "k", .value = R"({"a":7})", .headers = headers};
    EXPECT_THAT(transformed({"SELECT _key, _topic, _headers FROM t"}, {record}),
                ElementsAre(R"(out k {"_key":"k","_topic":"t","_headers":{"h":"2"}} @5 h=1 h=2)"));
    EXPECT_THAT(transformed({"SELECT a AS _key, 'v' AS _value, jsonb_build_object('n', a) AS "
                             "_headers, 'x.' || a AS _topic FROM t"},
                            {record}),
                ElementsAre("x.7 7 v @5 n=7"));
}

TEST(sql_transform, reads_the_time_of_a_line_in_any_unit) {
    for (const std::string time : {"1700000000.123", "1700000000123", "1700000000123456",
                                   "1700000000123456789", R"("2023-11-14T23:13:20.123+01:00")"}) {
        EXPECT_THAT(over("SELECT 1 AS a, ts AS _timestamp FROM t", "{\"ts\":" + time + "}"),
                    ElementsAre(R"(out - {"a":1} @1700000000123)"))
            << time;
    }
    EXPECT_THAT(over("SELECT 1 AS a, ts AS _timestamp FROM t", R"({"ts":"soon"})"),
                ElementsAre(HasSubstr("! invalid input syntax for type timestamp")));
}

TEST(sql_transform, keeps_the_time_of_the_input_for_one_that_no_record_can_have) {
    const auto* sql = "SELECT 1 AS a, ts AS _timestamp FROM t";
    for (const auto* value : {R"({"ts":"0001-01-01T00:00:00Z"})", R"({"ts":-62135596800})",
                              R"({"ts":"infinity"})", R"({"ts":1e30})"}) {
        const data::topic_record record{.timestamp_ms = 5, .value = value};
        EXPECT_THAT(transformed({.sql = sql}, {record}),
                    ElementsAre(R"(out - {"a":1} @5)", HasSubstr("the time of the input is kept")));
        EXPECT_THAT(transformed({.sql = sql, .is_tolerant = true}, {record}),
                    ElementsAre("! _timestamp must be finite and not before 1970"));
    }
}

TEST(sql_transform, writes_reals_without_an_exponent) {
    EXPECT_THAT(
        over("SELECT 1e20::float8 a, to_jsonb(-1.5e-7::float8) b, ARRAY[1e10::real] c FROM t",
             "{}"),
        ElementsAre(R"(out - {"a":100000000000000000000,"b":-0.00000015,"c":[10000000000]})"));
}

TEST(sql_transform, parses_only_the_lines_that_pass_the_conditions_on_the_record) {
    const std::string sql =
        "SELECT f.* FROM t, parse_logfmt(message) f WHERE f.n > 1 AND message NOT LIKE '#%'";
    EXPECT_THAT(over(sql, "n=2 s=\"a b\""), ElementsAre(R"(out - {"n":"2","s":"a b"})"));
    EXPECT_THAT(over(sql, "# comment"), IsEmpty());
    EXPECT_THAT(over(sql, "words"), ElementsAre(HasSubstr("logfmt")));
    EXPECT_THAT(over("SELECT (parse_regex(message, '(?<n>\\d+)')).* FROM t", "a 12"),
                ElementsAre(R"(out - {"n":"12"})"));
}

TEST(sql_transform, rejects_a_value_that_has_no_members) {
    EXPECT_THAT(over("SELECT a FROM t", R"({"a":)"), ElementsAre(HasSubstr("not valid JSON")));
    EXPECT_THAT(over("SELECT a FROM t", "text"), ElementsAre(HasSubstr("not a JSON object")));
    EXPECT_THAT(over("SELECT * FROM t", "\xff"), ElementsAre("out - {\"message\":\"\uFFFD\"}"));
}

TEST(sql_transform, splits_arrays_into_records) {
    const auto* order = R"({"id":1,"items":[{"n":2},{"n":0},{"n":3}],"none":[]})";
    EXPECT_THAT(
        over("SELECT i.n, k FROM t, unnest(items) WITH ORDINALITY u(i, k) WHERE i.n > 0", order),
        ElementsAre(R"(out - {"n":2,"k":1})", R"(out - {"n":3,"k":3})"));
    EXPECT_THAT(over("SELECT unnest(ARRAY[1, 2]) + id AS n FROM t", order),
                ElementsAre(R"(out - {"n":2})", R"(out - {"n":3})"));
    EXPECT_THAT(over("SELECT x FROM t CROSS JOIN unnest(\"none\") x", order), IsEmpty());
    EXPECT_THAT(over("SELECT x FROM t LEFT JOIN unnest(\"none\") x ON true", order),
                ElementsAre(R"(out - {"x":null})"));
    EXPECT_THAT(over("SELECT string_to_table(message, ',') AS _value FROM t", "a,b"),
                ElementsAre("out - a", "out - b"));
    EXPECT_THAT(over("SELECT unnest(id) FROM t", order), ElementsAre(HasSubstr("not an array")));
}

TEST(sql_transform, writes_all_results_of_a_record_or_none) {
    const std::string sql =
        "INSERT INTO a SELECT n FROM t; SELECT 4 / n::int AS q FROM \"t*\"; SELECT n FROM u";
    EXPECT_THAT(over(sql, R"({"n":2})"), ElementsAre(R"(a - {"n":2})", R"(out - {"q":2})"));
    EXPECT_THAT(over(sql, R"({"n":0})"), ElementsAre("! division by zero"));
    EXPECT_THAT(over("SELECT n, n AS _topic FROM t", R"({"n":"t"})"),
                ElementsAre(HasSubstr("would loop")));
}

TEST(sql_transform, takes_topic_names_longer_than_identifiers) {
    const std::string name(200, 'x');
    EXPECT_THAT(transformed({fmt::format(R"(INSERT INTO "{0}y" SELECT * FROM "{0}")", name)},
                            {{.topic = name, .value = "{}"}}),
                ElementsAre(name + "y - {}"));
}

TEST(sql_transform, refuses_by_name_and_place) {
    const std::pair<const char*, const char*> cases[] = {
        {"SELECT a FROM t GROUP BY a", "25! GROUP BY is not supported"},
        {"SELECT a FROM t ORDER BY a", "25! ORDER BY is not supported"},
        {"SELECT a FROM t LIMIT 1", "22! LIMIT is not supported"},
        {"SELECT a FROM t; -- x\n SELECT DISTINCT a FROM t", "23! DISTINCT is not supported"},
        {"SELECT sum(a) FROM t", "aggregate"},
        {"SELECT a FROM t, u", "17! JOIN is not supported"},
        {"SELECT a + 1 FROM t", "9! this column needs a name"},
        {"SELECT a, b.a FROM t", "10! two columns are named \"a\""},
        {"SELECT a AS _key FROM t", "selects no value"},
        {"SELECT a, true AS _timestamp FROM t", "10! _timestamp: cannot cast"},
        {"INSERT INTO u (a) SELECT a FROM t", "a column list in INSERT is not supported"},
        {"-- nothing", "there is no statement"}};
    for (const auto& [sql, reason] : cases)
        EXPECT_THAT(over(sql, "{}"), ElementsAre(HasSubstr(reason))) << sql;
}

}  // namespace
}  // namespace weir::transforms::streams
