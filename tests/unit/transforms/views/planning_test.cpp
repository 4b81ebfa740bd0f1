// Goal: unsupported SQL is refused by name and position, and keys follow the documented rules.
// Method: statements with ^ at the expected position; one row in each of two tables.
#include "tests/unit/transforms/views/view_rig.hpp"

namespace weir::transforms::views {
namespace {

TEST(planning, refuses_by_name_and_position) {
    const std::pair<std::string, const char*> cases[] = {
        {"SELECT count(*) AS n, ^now() AS at FROM a", "now() is supported"},
        {"SELECT count(*) AS n FROM a WHERE x::uuid > ^gen_random_uuid()", "gen_random_uuid("},
        {"SELECT count(*) AS n FROM a WHERE at::date ^> (now() - x::interval)::date",
         "stand alone"},
        {"SELECT count(*) AS n FROM a WHERE (SELECT at > ^now())", "now() is supported"},
        {"SELECT id FROM a WHERE ^ROW() IN (SELECT FROM b)", "zero length"},
        {"SELECT count(*) AS n FROM ^\"a*\"", "pattern"},
        {"SELECT a.id FROM a JOIN ^b ON a.x < b.x", "equality"},
        {"SELECT a.id FROM a JOIN ^b ON a.x = a.y", "equality"},
        {"SELECT id FROM a WHERE id ^NOT IN (SELECT x, y FROM b)", "one column"},
        {"SELECT x, (SELECT max(b.y) FROM b WHERE b.x ^= a.y) FROM a GROUP BY x", "ungrouped"},
        {"SELECT (SELECT ^max(a.y) FROM b) FROM a", "must read a column of that subquery"},
        {"SELECT (SELECT ^max((SELECT a.y)) FROM b) FROM a", "a column of that subquery"},
        {"SELECT (SELECT ^max((SELECT max(x) FROM b c WHERE c.y = a.y)) FROM b) FROM a",
         "a column of that subquery"},
        {"SELECT a.id FROM a RIGHT JOIN LATERAL (SELECT ^b.x FROM b WHERE b.x = a.x) c ON true",
         "RIGHT JOIN"},
        {"SELECT sum(x) OVER ^(ORDER BY y GROUPS 1 PRECEDING) FROM a", "GROUPS"},
        {"SELECT sum(x) OVER (ORDER BY y ROWS ^x PRECEDING) FROM a", "constant"},
        {"SELECT sum(x) OVER (ORDER BY t::timestamp RANGE ^'1 month' PRECEDING) FROM a", "months"},
        {"SELECT grouping(^y) FROM a GROUP BY ROLLUP (x)", "GROUPING"},
        {"SELECT 1 AS v, x, count(*) + 1 AS n FROM a GROUP BY ROLLUP (^1, x)", "constant"},
        {"SELECT x AS p, x AS q FROM a GROUP BY ROLLUP (1, ^2)", "same expression"},
        {"SELECT p, q FROM (SELECT x AS p, x AS q FROM a) z GROUP BY p, CUBE (^q)",
         "same expression"},
        {"SELECT id FROM a ORDER BY x LIMIT 1 OFFSET ^1", "OFFSET"},
        {"SELECT x, ^max(y) AS _topic FROM a GROUP BY x", "_topic"},
        {"SELECT x, ^y FROM a GROUP BY x", "GROUP BY"},
        {"SELECT count(*) AS n FROM a; ^SELECT x FROM a", "stateless"},
        {"SELECT x, ^corr(y, x) FROM a GROUP BY x", "aggregate corr is not supported"},
        {"SELECT x, ^uper(y) FROM a GROUP BY x", "uper(any type)"},
        {"SELECT window_end FROM a, tumble(t, ^'1 month') GROUP BY 1", "months"},
        {"SELECT window_end FROM a, tumble(t, '1 hour', ^zone => 'UTC') GROUP BY 1", "whole days"},
        {"SELECT window_end FROM a, ^session(t, '1 hour') GROUP BY 1", "final"}};
    for (auto [sql, reason] : cases) {
        const auto at = sql.find('^');
        const auto made = make_transform({.sql = sql.erase(at, 1), .to = "out"});
        EXPECT_FALSE(made) << sql;
        if (made) continue;
        EXPECT_THAT(made.error().front().reason, HasSubstr(reason)) << sql;
        EXPECT_EQ(made.error().front().at, static_cast<int>(at)) << sql;
    }
}

TEST(planning, the_label_of_a_total_may_have_the_name_of_its_column) {
    const auto made = make_transform(
        {.sql = "SELECT CASE grouping(x) WHEN 1 THEN 0 ELSE x END AS x FROM a GROUP BY ROLLUP (x)",
         .to = "out"});
    EXPECT_TRUE(made) << made.error().front().reason;
}

TEST(planning, the_syntax_of_other_systems_gets_a_hint) {
    const std::pair<const char*, const char*> cases[] = {
        {"SELECT x FROM TABLE(TUMBLE(TABLE a, DESCRIPTOR(t), INTERVAL '1' MINUTE))", "tumble(ts"},
        {"SELECT x FROM HOP(TABLE a, DESCRIPTOR(t))", "hop(ts"},
        {"SELECT x FROM a WINDOW TUMBLING (SIZE 1 MINUTE) GROUP BY x EMIT CHANGES", "tumble(ts"},
        {"SELECT x FROM a WINDOW SESSION (60 SECONDS) GROUP BY x", "session(ts"},
        {"SELECT x FROM a EMIT CHANGES", "omit EMIT CHANGES"},
        {"SELECT x FROM a GROUP BY x EMIT FINAL", "emit = "},
        {"SELECT x FROM a JOIN b FOR SYSTEM_TIME AS OF a.t ON x = y", "current table"},
        {"SELECT x FROM a JOIN b WITHIN 1 HOUR ON x = y", "BETWEEN"},
        {"SELECT x FROM a JOIN b c WITHIN 1 HOUR ON x = y", "BETWEEN"},
        {"SELECT 1; CREATE MATERIALIZED VIEW v AS SELECT x FROM a", "[transform]"},
        {"CREATE STREAM v AS SELECT x FROM a", "[transform]"}};
    const auto refusal_of = [](const char* sql) {
        const auto made = make_transform({.sql = sql, .to = "out"});
        return made ? "" : made.error().front().reason;
    };
    for (const auto& [sql, hint] : cases)
        EXPECT_THAT(refusal_of(sql), HasSubstr(hint)) << sql;
    for (const auto* sql : {"SELECT f(1) WITHIN GROUP x", "SELECT emit changes FROM a WHERE"})
        EXPECT_THAT(refusal_of(sql), testing::MatchesRegex("syntax error[^;]*"));
}

TEST(planning, the_last_part_of_a_topic_qualifies_its_columns) {
    for (const auto* topic : {"shop.public.orders", "\"shop.public.orders\""}) {
        view_rig view(
            {.sql = fmt::format("SELECT orders.id, orders.x FROM {} JOIN t ON t.id = orders.id",
                                topic)});
        view.put("t", "{'id':1}", "{'id':1,'x':2}");
        EXPECT_THAT(view.put("shop.public.orders", "{'id':1}", "{'id':1,'x':3,'__op':'c'}"),
                    ElementsAre("{'id':1} {'id':1,'x':3}"));
    }
}

TEST(planning, refuses_a_tree_that_doubles_with_each_query) {
    std::string sql = "WITH q0 AS (SELECT x FROM a)";
    for (int each = 1; each <= 40; ++each)
        sql +=
            fmt::format(", q{0} AS (SELECT x FROM q{1} UNION SELECT x FROM q{1})", each, each - 1);
    const auto made = make_transform({.sql = sql + " SELECT x FROM q40", .to = "out"});
    ASSERT_FALSE(made);
    EXPECT_THAT(made.error().front().reason, HasSubstr("operators"));
}

TEST(planning, nested_tests_and_many_functions_end_soon) {
    std::string nested = "x = 1";
    for (int each = 0; each < 30; ++each)
        nested = fmt::format("({}) <> ANY (SELECT x = 1 FROM t)", nested);
    EXPECT_TRUE(make_transform({.sql = "SELECT id, " + nested + " AS r FROM t", .to = "out"}));
    std::string lags = "0";
    for (int each = 0; each < 1100; ++each)
        lags += fmt::format(", lag(x, {}) OVER (ORDER BY id)", each);
    const auto made = make_transform({.sql = "SELECT ARRAY[" + lags + "] FROM t", .to = "out"});
    ASSERT_FALSE(made);
    EXPECT_THAT(made.error().front().reason, HasSubstr("at most 1000"));
}

TEST(planning, a_table_comes_before_its_column_of_the_same_name) {
    view_rig view({.sql = "SELECT DISTINCT event.id, event.kind FROM t.event"});
    view.types["t.event"] = {{"id", {data::encoding::int32}}, {"event", {}}};
    EXPECT_THAT(view.put("t.event", "{'id':1}", "{'id':1,'event':{'id':77,'kind':'a'}}"),
                ElementsAre(testing::EndsWith("{'id':1,'kind':'a'}")));
}

TEST(planning, a_join_has_the_keys_that_its_condition_does_not_determine) {
    const std::pair<const char*, const char*> cases[] = {
        {"t1 JOIN t2 ON x = b", "{'a':1}"},
        {"t2 JOIN t1 ON x = b", "{'a':1}"},
        {"t2 JOIN t1 ON a = b", "{'b':1}"},
        {"t1, t2 WHERE x = y", "{'a':1,'b':1}"},
        {"t1 LEFT JOIN t2 ON x = b", "{'a':1}"},
        {"t1 RIGHT JOIN t2 ON x = b", "{'a':1,'b':1}"},
        {"t1 FULL JOIN t2 ON a = b", "{'a':1,'b':1}"}};
    for (const auto& [from, key] : cases) {
        view_rig view({.sql = fmt::format("SELECT a, b FROM {}", from)});
        view.add("t1", "{'a':1}", "{'a':1,'x':1}");
        EXPECT_THAT(view.put("t2", "{'b':1}", "{'b':1,'y':1}"),
                    ElementsAre(fmt::format("{} {{'a':1,'b':1}}", key)))
            << from;
    }
}

TEST(planning, a_stream_is_checked_at_its_first_record) {
    view_rig view({.sql = "SELECT k FROM s, tumble(_timestamp, '1 minute') GROUP BY k"});
    EXPECT_THAT(view.step(), IsEmpty());
    EXPECT_THAT(view.put("s", "", "{'k':1}"), ElementsAre(HasSubstr("must include window_start")));
}

TEST(planning, an_expression_over_a_window_is_not_taken_for_a_missing_window) {
    view_rig view({.sql = "SELECT window_start::date FROM s, tumble(_timestamp, '1 hour') "
                          "GROUP BY window_start::date"});
    EXPECT_THAT(view.put("s", "", "{'k':1}"), ElementsAre(HasSubstr("not only an expression")));
}

TEST(planning, warns_of_a_session_that_all_groups_share) {
    for (const std::string key : {"", ", who"}) {
        view_rig view({.sql = "SELECT who, window_end FROM s, session(_timestamp, '1 hour'" + key +
                              ") GROUP BY who, window_end",
                       .emits_once = true});
        view.put("s", "", "{'who':1}");
        const auto warnings = view.transform().take_warnings();
        ASSERT_EQ(warnings.size(), key.empty() ? 1 : 0);
        if (key.empty()) {
            EXPECT_THAT(warnings.front().reason, HasSubstr("session(time, gap, who)"));
        }
    }
}

TEST(planning, warns_of_a_member_that_either_side_of_exists_may_have) {
    view_rig view({.sql = "SELECT s.id FROM s WHERE EXISTS (SELECT FROM t WHERE t.id = s.id AND "
                          "level > 1)"});
    view.add("t", "{'id':1}", "{'id':1}");
    view.put("s", "", "{'id':1}");
    EXPECT_THAT(view.transform().take_warnings().at(0).reason, HasSubstr("alias.level"));
}

TEST(planning, a_name_that_typed_and_untyped_records_have_is_ambiguous) {
    view_rig view({.sql = "SELECT x FROM s JOIN t ON t.id = s.id"});
    view.put("t", "{'id':1}",
             "{'schema':{'type':'struct','fields':[{'field':'x','type':'int32'}]},"
             "'payload':{'x':1}}");
    EXPECT_THAT(view.put("s", "", "{'id':1,'x':2}"), ElementsAre(HasSubstr("ambiguous")));
}

TEST(planning, warns_that_a_window_over_a_table_has_no_grace) {
    view_rig view({.sql = "SELECT DISTINCT window_end FROM t, tumble(_timestamp, '1 minute')",
                   .grace_us = 0});
    view.put("t", "{'id':1}", "{}");
    EXPECT_THAT(view.transform().take_warnings().at(0).reason, HasSubstr("no effect"));
}

TEST(planning, other_columns_may_stand_for_the_key) {
    const std::pair<const char*, const char*> cases[] = {
        {"SELECT id FROM t1 FULL JOIN t2 USING (id) WHERE x = 1", "{'id':1} {'id':1}"},
        {"SELECT t1.id FROM t1 LEFT JOIN t2 ON y = x WHERE t2.id IS NULL", "{'id':1} {'id':1}"},
        {"SELECT x + 1 AS x FROM t1 GROUP BY x", "{'x':2} {'x':2}"},
        {"SELECT * FROM t1 JOIN t2 ON x + 1 = y", "two columns are named 'id'"}};
    for (const auto& [sql, line] : cases) {
        view_rig view({.sql = sql});
        view.add("t1", "{'id':1}", "{'id':1,'x':1}");
        EXPECT_THAT(view.put("t2", "{'id':2}", "{'id':2,'y':2}"), ElementsAre(HasSubstr(line)))
            << sql;
    }
}

TEST(planning, warns_where_events_would_be_missed_in_silence) {
    const std::pair<const char*, const char*> cases[] = {
        {"SELECT t FROM s WHERE t = (SELECT max(t) FROM s)", "events before it"},
        {"SELECT t FROM s, hop(_timestamp, '1 minute', '5 minutes')", "leave out"},
        {"SELECT t FROM s, tumble(to_timestamp(t), '1 minute')", "ahead of the clock"}};
    for (const auto& [sql, warning] : cases) {
        view_rig view({.sql = sql});
        view.put("s", "", "{'t':9000000}");
        EXPECT_THAT(view.transform().take_warnings().at(0).reason, HasSubstr(warning));
    }
}

TEST(planning, warns_of_names_that_no_record_has) {
    view_rig view({.sql = "SELECT pge, max(who.nme) AS m FROM s GROUP BY pge"});
    view.put("s", "", "{'page':1,'who':{'name':'a'}}");
    EXPECT_THAT(view.transform().missing_columns().at(0).reason, HasSubstr("page"));
    EXPECT_THAT(view.transform().missing_members().at(0).reason, HasSubstr("name"));
}

}  // namespace
}  // namespace weir::transforms::views
