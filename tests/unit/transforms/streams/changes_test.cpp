// Goal: a statement over a captured table is a view: rows that leave it are removed, hidden values
// are never written, and columns have their types. Method: events by hand, results as text.
#include "connect/data/column_types.hpp"
#include "tests/unit/transforms/streams/transformed.hpp"

namespace weir::transforms::streams {
namespace {

constexpr auto view = "SELECT id, v FROM t WHERE v < 10";
constexpr auto key = R"({"id":1})";
constexpr auto tombstone = R"(out {"id":1} -)";

std::string row(std::string_view v) {
    return v.empty() ? "null" : fmt::format(R"({{"id":1,"v":{}}})", v);
}
std::string event(char op, std::string_view before, std::string_view after) {
    return fmt::format(R"({{"before":{},"after":{},"source":{{}},"op":"{}"}})", row(before),
                       row(after), op);
}
std::string written(const std::string& value) {
    return R"(out {"id":1} )" + value;
}
lines as_rows(const std::string& value, const char* sql = view) {
    return transformed({sql}, {{.key = key, .value = value}});
}
lines as_events(const std::string& value) {
    return transformed({.sql = view, .format = data::stream_format::debezium},
                       {{.key = key, .value = value}});
}

TEST(changes, warn_that_rows_do_not_follow_the_clock) {
    EXPECT_THAT(as_rows(event('c', "", "1"), "SELECT id FROM t WHERE to_timestamp(v) < now()"),
                testing::Contains(HasSubstr("set stateful = true")));
    EXPECT_THAT(as_rows(event('c', "", "1"), "SELECT id, id || ':' || now() AS _key FROM t"),
                testing::Contains(HasSubstr("_key or _topic is computed from the clock")));
}

TEST(changes, remove_a_row_that_may_have_been_in_the_view) {
    EXPECT_THAT(as_rows(event('u', "1", "2")), ElementsAre(written(row("2"))));
    EXPECT_THAT(as_rows(event('u', "1", "20")), ElementsAre(tombstone));
    EXPECT_THAT(as_rows(event('u', "", "20")), ElementsAre(tombstone));
    EXPECT_THAT(as_rows(event('d', "null", "")), ElementsAre(tombstone));
    EXPECT_THAT(as_rows(event('u', "30", "20")), IsEmpty());
    EXPECT_THAT(as_rows(event('d', "30", "")), IsEmpty());
    EXPECT_THAT(as_rows(event('c', "", "30")), IsEmpty());
    EXPECT_THAT(as_rows(event('t', "", "")), ElementsAre(HasSubstr("? the table was truncated")));
    // 30 may be the column's default, filled in by Debezium.
    EXPECT_THAT(as_rows(R"({"before":{"id":1,"v":30},"op":"d","source":{"version":"3.Final"}})"),
                ElementsAre(tombstone));
}

TEST(changes, warn_of_keys_that_do_not_identify_a_row) {
    const auto warning_of = [](const char* sql) {
        const auto last = as_rows(event('c', "", "[5,6]"), sql).back();
        return last.starts_with('?') ? last : "";
    };
    for (const auto* sql : {"SELECT unnest(v) AS n FROM t", "SELECT id AS _key, unnest(v) FROM t"})
        EXPECT_THAT(warning_of(sql), HasSubstr("several rows with the same key")) << sql;
    for (const auto* sql :
         {"SELECT id, gen_random_uuid() AS _key FROM t", "SELECT id, _offset AS _key FROM t"})
        EXPECT_THAT(warning_of(sql), HasSubstr("_key is not computed from the row")) << sql;
    for (const auto* sql : {"SELECT n, id || ':' || n AS _key FROM t, unnest(v) n",
                            "SELECT n, 'x' || n AS _topic FROM t, unnest(v) n",
                            "SELECT _op, unnest(v), gen_random_uuid() AS _key FROM t"})
        EXPECT_EQ(warning_of(sql), "") << sql;
}

TEST(changes, yield_one_tombstone_for_a_delete_and_its_tombstone) {
    const auto gone = event('d', "1", "");
    EXPECT_THAT(transformed({view}, {{.key = key, .value = gone}, {.key = key}}),
                ElementsAre(tombstone));
    EXPECT_THAT(transformed({view}, {{.key = key}}), ElementsAre(tombstone));
    EXPECT_THAT(transformed({"SELECT _op, v FROM t"}, {{.key = key, .value = gone}, {.key = key}}),
                ElementsAre(written(R"({"_op":"d","v":1})")));
}

TEST(changes, follow_a_computed_key) {
    const auto* sql = "SELECT id, v AS _key FROM t";
    EXPECT_THAT(as_rows(event('u', "1", "2"), sql), ElementsAre("out 1 -", R"(out 2 {"id":1})"));
    EXPECT_THAT(as_rows(event('d', "2", ""), sql), ElementsAre("out 2 -"));
    EXPECT_THAT(as_rows(event('d', "null", ""), sql),
                ElementsAre(HasSubstr("REPLICA IDENTITY FULL")));
    EXPECT_THAT(as_rows(event('d', "null", ""), "SELECT v, id AS _key FROM t"),
                ElementsAre("out 1 -"));
    EXPECT_THAT(as_rows(event('u', "[5,6]", "[6]"), "SELECT id, unnest(v) AS _key FROM t"),
                ElementsAre("out 5 -", R"(out 6 {"id":1})"));
}

TEST(changes, warn_of_a_key_that_they_cannot_follow) {
    const auto* sql = "SELECT id, v AS _key FROM t";
    const auto warns = [](const char* text) {
        return ElementsAre(R"(out 2 {"id":1})", HasSubstr(text));
    };
    EXPECT_THAT(as_rows(event('u', "", "2"), sql), warns("REPLICA IDENTITY FULL"));
    EXPECT_THAT(as_rows(R"({"id":1,"v":2,"__op":"r"})", sql), warns("flat records"));
    const auto insert = event('c', "", "2");
    const data::topic_record record{.partition = 1, .key = key, .value = insert};
    EXPECT_THAT(transformed({sql}, {record}), warns("late tombstone"));
    EXPECT_THAT(transformed({"SELECT v, id AS _key FROM t"}, {record}),
                ElementsAre(R"(out 1 {"v":2})"));
    EXPECT_THAT(transformed({"INSERT INTO mid SELECT * FROM t; SELECT id, v AS _key FROM mid"},
                            {{.key = key, .value = insert}}),
                warns("of a view have no old row"));
}

TEST(changes, remove_a_row_that_a_back_fill_finds_changed) {
    EXPECT_THAT(
        as_rows(R"({"after":{"id":1,"v":30},"op":"r","source":{"snapshot":"incremental"}})"),
        ElementsAre(tombstone));
    EXPECT_THAT(as_rows(R"({"id":1,"v":30,"__op":"r"})"), ElementsAre(tombstone));
    EXPECT_THAT(as_rows(event('r', "", "30")), IsEmpty());
}

TEST(changes, pass_through_a_chain_of_views) {
    for (const std::string first : {"id, v", "*"}) {
        const auto sql = "INSERT INTO mid SELECT " + first +
                         " FROM t WHERE v < 100; "
                         "SELECT id, v FROM mid WHERE v < 10";
        EXPECT_THAT(as_rows(event('c', "", "2"), sql.c_str()), ElementsAre(written(row("2"))));
        EXPECT_THAT(as_rows(event('c', "", "20"), sql.c_str()), IsEmpty());
        EXPECT_THAT(as_rows(event('u', "2", "20"), sql.c_str()), ElementsAre(tombstone));
        EXPECT_THAT(as_rows(event('u', "2", "200"), sql.c_str()), ElementsAre(tombstone));
        EXPECT_THAT(as_rows(event('d', "2", ""), sql.c_str()), ElementsAre(tombstone));
    }
}

TEST(changes, have_their_old_row_and_source_as_columns) {
    const auto* sql = "SELECT _before.v AS was, _source FROM t WHERE _before.v <> v";
    EXPECT_THAT(as_rows(event('u', "1", "2"), sql),
                ElementsAre(written(R"({"was":1,"_source":{}})")));
    EXPECT_THAT(as_rows(event('u', "2", "2"), sql), IsEmpty());
    EXPECT_THAT(as_rows(event('u', "", "2"), sql), ElementsAre(HasSubstr("? _before is null")));
    EXPECT_THAT(over("SELECT _source.a FROM t", R"({"_source":{"a":1}})"),
                ElementsAre(R"(out - {"a":1})"));
}

TEST(changes, enter_and_leave_the_view_as_events) {
    EXPECT_THAT(as_events(event('u', "1", "2")), ElementsAre(written(event('u', "1", "2"))));
    EXPECT_THAT(as_events(event('u', "", "2")), ElementsAre(written(event('u', "", "2"))));
    EXPECT_THAT(as_events(event('u', "20", "2")), ElementsAre(written(event('c', "", "2"))));
    EXPECT_THAT(as_events(event('u', "2", "20")),
                ElementsAre(written(event('d', "2", "")), tombstone));
    EXPECT_THAT(as_events(event('u', "", "20")),
                ElementsAre(written(event('d', "null", "")), tombstone));
    EXPECT_THAT(as_events(event('t', "", "")), ElementsAre(written(event('t', "", ""))));
    EXPECT_THAT(as_events(row("1")), ElementsAre(HasSubstr("needs Debezium events")));
}

TEST(changes, have_the_types_of_their_header) {
    const auto types = data::write_types_headers(
                           {{{"id", {data::encoding::int32}}, {"v", {data::encoding::decimal, 2}}}})
                           .front();
    const data::record_header headers[] = {{data::types_header, types}};
    const auto typed = [&](const data::stream_definition& definition, const std::string& value) {
        return transformed(definition, {{.value = value, .headers = headers}});
    };
    const auto value = event('c', "", "\"C7c=\"");
    EXPECT_THAT(typed({"SELECT id / 2 AS h, v FROM t"}, value),
                ElementsAre(R"(out - {"h":0,"v":29.99})"));
    EXPECT_THAT(typed({"SELECT idd FROM t"}, value),
                ElementsAre(HasSubstr("7! column \"idd\" does not exist; did you mean \"id\"?")));
    EXPECT_THAT(typed({"SELECT upper(v) FROM t"}, value),
                ElementsAre(HasSubstr("7! function does not exist: upper(numeric)")));
    EXPECT_THAT(typed({.sql = "SELECT x FROM t", .missing_is_null = true}, value),
                ElementsAre(R"(out - {"x":null})"));
    // Somebody changed the value and kept the header.
    EXPECT_THAT(typed({"SELECT * FROM t"}, R"({"id":1,"w":"C7c="})"),
                ElementsAre(R"(out - {"id":1,"w":"C7c="})"));
}

}  // namespace
}  // namespace weir::transforms::streams
