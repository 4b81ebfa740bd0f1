// Goal: columns of captured tables compare and compute as in Postgres, or a warning names them, and
// nothing is computed from an unchanged TOAST value. Method: tables of events with one column, v.
#include "tests/unit/transforms/streams/transformed.hpp"

namespace weir::transforms::streams {
namespace {

// `type` is the end of a version 2 header: the type of v, and what follows it.
lines over_column(std::string_view type, std::string_view row, const std::string& sql,
                  const char* name = "v") {
    auto header = data::write_types_headers({.columns = {{name, {}}}, .omitted = {""}}).back();
    header.replace(header.find('?'), header.npos, type);
    const data::record_header headers[] = {{data::types_header, header}};
    const auto event =
        fmt::format(R"({{"before":null,"after":{{"{}":{}}},"source":{{}},"op":"u"}})", name, row);
    return transformed({sql}, {{.key = "k", .value = event, .headers = headers}});
}

struct column_case {
    const char* type;
    const char* value;
    const char* expression;
    const char* expected;
};

constexpr auto rank = "e(15)low,normal,high";
// The results are those of PostgreSQL 15.
constexpr column_case as_in_postgres[] = {
    {"c", R"("AB   ")", "v", R"("AB   ")"},
    {"c", R"("AB   ")", "v = 'AB' AND v IN ('x', 'AB ') AND v <= 'AB' AND v = 'AB'::text", "true"},
    {"c", R"("AB   ")", "v || '|' || length(v) || concat(v)", R"("AB|2AB   ")"},
    {"c", R"("AB   ")", "v LIKE 'AB' OR v ~ 'B$'", "false"},
    {"c", R"("12   ")", "v::int + octet_length(v)", "17"},
    {rank, "null", "coalesce(v, 'high') > 'normal'", "true"},
    {"[c", R"(["AB ",null])", "'AB' = ANY (v) AND v @> '{AB}'", "true"},
    {"C", R"("Änn")", "v = 'äNN' AND v LIKE 'ä%' AND v ~ 'NN' AND v IN ('ÄNN')", "true"},
    {"C", R"("Ann")", "v = 'ann'::text", "false"},
    {rank, R"("high")", "v > 'normal' AND v BETWEEN 'low' AND 'high' AND v <> 'low'", "true"},
    {rank, R"("high")", "least(v, 'normal')", R"("normal")"},
    {rank, R"("high")", "v::text < 'low'", "true"},
    {"[e(8)low,high", R"(["high"])", "'low' < ALL (v)", "true"},
    {"a", R"("10.0.0.9")", "v < '10.0.0.10' AND v << '10.0.0.0/8'", "true"},
    {"A", R"("10.0.0.0/8")", "v", R"("10.0.0.0/8")"},
    {"m", R"("9.50")", "v < 10 AND v * 2 = 19", "true"},
    {"m", R"("NEGATIVE_INFINITY")", "v", R"("-Infinity")"},
    {"m", R"("NAN")", "v > 1", "true"},
    {"D2", "0.1", "v * 3", "0.30"},
    {"D0", "1.0E7", "v", "10000000"},
    {"x", R"("00ff")", "v", R"("\\x00ff")"},
    {"Y", R"("AP8-")", "v", R"("\\x00ff3e")"},
    {"d", R"("2026-01-31Z")", "v + 1", R"("2026-02-01")"},
    {"d", R"("-0043-03-15Z")", "v", R"("0044-03-15 BC")"},
    {"q", R"("13:51:30.5Z")", "v", R"("13:51:30.5")"},
    {"Q", R"("2026-01-31T10:00:00Z")", "v", R"("2026-01-31T10:00:00")"},
    {"v", R"("P0Y1M0DT0H0M0S")", "date '2026-02-01' + v", R"("2026-03-01T00:00:00")"},
    {"v", R"("P-1Y-2M3DT-4H-5M-6.5S")", "v", R"("-1 years -2 mons +3 days -04:05:06.5")"},
    {"j", R"("{\"b\":1,\"a\":[2]}")", "v -> 'a'", "[2]"},
    {"s!o", R"("a")", "v = 'a' AND length(v) > 0", "true"},
    {"n2!m", R"("C7c=")", "v + v > 50", "true"},
    {"s!t", R"("[1,5]")", "v::text LIKE '[%'", "true"},
};

TEST(captured_columns, behave_as_in_postgres_also_behind_a_view) {
    for (const auto& [type, value, expression, expected] : as_in_postgres) {
        for (const auto* from : {"t", "mid; INSERT INTO mid SELECT v FROM t",
                                 "mid; INSERT INTO mid SELECT to_jsonb(s) - 'x' AS _value "
                                 "FROM (SELECT 1 AS long, 2 AS x, v, 3 AS a FROM t) s"}) {
            const auto sql = fmt::format("SELECT {} AS r FROM {}", expression, from);
            EXPECT_THAT(over_column(type, value, sql),
                        ElementsAre(fmt::format(R"(out k {{"r":{}}})", expected)))
                << type << ": " << sql;
        }
    }
}

TEST(captured_columns, are_suggested_for_a_name_that_the_whole_row_lacks) {
    for (const auto* expression : {"to_jsonb(t) - 'pasword'", "to_jsonb(t) ->> 'pasword'",
                                   "to_jsonb(t) - '{password,pasword}'::text[]"}) {
        const auto sql = fmt::format("SELECT {} AS r FROM t", expression);
        EXPECT_EQ(over_column("s", R"("x")", sql, "password").back(),
                  R"(? the row has no column "pasword"; did you mean "password"?)");
    }
}

TEST(captured_columns, get_a_warning_where_postgres_may_read_the_statement_differently) {
    const auto header = data::write_types_headers({.columns = {{"id", {data::encoding::character}},
                                                               {"v", {data::encoding::text}},
                                                               {"event", {data::encoding::json}}}});
    const data::record_header headers[] = {{data::types_header, header.back()}};
    const auto result_of = [&](const char* expression) {
        return transformed({fmt::format("SELECT {} AS r FROM shop.event", expression)},
                           {{.topic = "shop.event",
                             .value = R"({"id":"a ","v":"a ","event":{"id":2}})",
                             .headers = headers}});
    };
    EXPECT_THAT(result_of("v = id").back(), HasSubstr("put it in rtrim()"));
    EXPECT_THAT(result_of("rtrim(v) = id"), ElementsAre(HasSubstr("true")));
    EXPECT_THAT(result_of("v = id::text"), ElementsAre(HasSubstr("false")));
    EXPECT_THAT(result_of("event.id").back(), HasSubstr("write event->'id' or id"));
    EXPECT_THAT(result_of("event->'id'"), ElementsAre(HasSubstr("2")));
}

TEST(captured_columns, are_named_where_they_differ) {
    constexpr column_case cases[] = {
        {"s!o", R"("a")", "v < 'B'", "? column \"v\" is ordered by bytes"},
        {"s!o", R"("a")", "lower(coalesce(v, '')::text) < 'B'", "? column \"v\" is ordered by"},
        {"c!o", R"("a")", "greatest(v, 'B')", "? column \"v\" is ordered by bytes"},
        {"s!e", R"("a")", "v IN ('A', 'B')", "nondeterministic"},
        {"n2!m", R"("C7c=")", "v / 3", "? column \"v\" is money"},
        {"s!t", R"("[1,5]")", "v > '[10,11]'", "? column \"v\" has a type"},
        {"v!i", "2629800000000", "v", "interval.handling.mode"},
        {"D0!r", "0.1", "v", "decimal.handling.mode"},
        {"P!s", "1", "v", "time.precision.mode"},
        {rank, R"("high")", "v > 'urgent'", "! invalid input value for enum: \"urgent\""},
        {rank, R"("high")", "v = 'hihg'", "? the enum of column \"v\" has no label"},
        {"C", R"("Ann")", "replace(v, 'a', '')", "ignores case in Postgres"},
    };
    for (const auto& [type, value, expression, expected] : cases) {
        EXPECT_THAT(over_column(type, value, fmt::format("SELECT {} AS r FROM t", expression)),
                    testing::Contains(HasSubstr(expected)))
            << expression;
    }
}

TEST(captured_columns, are_not_computed_from_an_unchanged_toast_value) {
    const std::pair<const char*, const char*> placeholders[] = {
        {"s", R"("__debezium_unavailable_value")"},
        {"j", R"("__debezium_unavailable_value")"},
        {"?", R"("__debezium_unavailable_value")"},
        {"y", R"("X19kZWJleml1bV91bmF2YWlsYWJsZV92YWx1ZQ==")"},
        {"[u", R"(["__debezium_unavailable_value"])"},
        {"[u", R"(["b68a35a7-17ad-35b3-af2a-ae46edb4545a"])"},
        {"j", R"("{\"__debezium_unavailable_value\":\"__debezium_unavailable_value\"}")"},
        {"[i;p(2)ab", "[97,98]"}};
    for (const auto& [type, value] : placeholders) {
        for (const auto* sql :
             {"SELECT 1 AS a FROM t WHERE v::text > ''", "SELECT md5(v::text) AS a FROM t",
              "SELECT 1 AS a, v AS _key FROM t WHERE _op = 'u'", "SELECT v AS _value FROM t",
              "SELECT md5(to_jsonb(t)::text) AS a FROM t"}) {
            EXPECT_THAT(over_column(type, value, sql),
                        ElementsAre(HasSubstr("! column \"v\" is a large")))
                << type << ": " << sql;
        }
        EXPECT_THAT(over_column(type, value, "SELECT * FROM t WHERE v IS NOT NULL"),
                    ElementsAre(fmt::format(R"(out k {{"v":{}}})", value),
                                HasSubstr("? the output has a placeholder")));
        EXPECT_THAT(over_column(type, value,
                                "INSERT INTO mid SELECT v FROM t; SELECT v::text AS a FROM mid "
                                "WHERE v::text || '' > ''"),
                    testing::Contains(HasSubstr("! column \"v\" is a large")));
    }
}

TEST(captured_columns, that_the_source_omits_are_unchanged_too) {
    const auto omitted = [](const char* sql) { return over_column("i;o(1)v", "1", sql, "id"); };
    EXPECT_THAT(omitted("SELECT id FROM t WHERE v > 'a'"),
                ElementsAre(HasSubstr("! column \"v\" is a large")));
    EXPECT_THAT(omitted("SELECT id FROM t"), ElementsAre(R"(out k {"id":1})"));
    EXPECT_THAT(omitted("SELECT * FROM t"),
                ElementsAre(R"(out k {"id":1})", HasSubstr("? the output lacks \"v\"")));
}

TEST(captured_columns, keep_the_first_version_of_the_header_for_earlier_releases) {
    using data::encoding;
    EXPECT_THAT(data::write_types_headers({{{"v", {encoding::decimal, 2}}}}),
                ElementsAre(testing::MatchesRegex("1:[0-9a-f]{8}:n2")));
    EXPECT_THAT(
        data::write_types_headers({{{"a", {encoding::character, 0, true, data::caveat::order}},
                                    {"b", {encoding::decimal_double, 2}}}}),
        ElementsAre(testing::MatchesRegex("1:[0-9a-f]{8}:\\[sg"),
                    testing::MatchesRegex("2:s:[0-9a-f]{8}:\\[c!oD2")));
}

}  // namespace
}  // namespace weir::transforms::streams
