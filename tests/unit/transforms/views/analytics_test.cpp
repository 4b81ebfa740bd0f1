// Goal: what the comparison with PostgreSQL cannot see: the cost of a change, made-up keys, errors,
// and the behaviour over streams. Method: view_rig, with a store that counts its calls.
#include "tests/unit/transforms/views/counting_store.hpp"
#include "tests/unit/transforms/views/view_rig.hpp"

namespace weir::transforms::views {
namespace {

using testing::MatchesRegex;
using testing::SizeIs;
using testing::UnorderedElementsAre;

void add_row(view_rig& view, int id, int value) {
    view.add("t", fmt::format("{{'id':{}}}", id), fmt::format("{{'id':{},'x':{}}}", id, value));
}

TEST(window_functions, a_change_reads_only_the_rows_that_it_can_alter) {
    constexpr int rows = 600;
    // The function, and the row that changes.
    const std::pair<const char*, int> cases[] = {
        {"lag(x) OVER (ORDER BY id)", 300},
        {"lead(x, 3) OVER (ORDER BY id)", 300},
        {"row_number() OVER (ORDER BY id), x", 300},
        {"sum(x) OVER (ORDER BY id)", rows - 2},
        {"sum(x) OVER (ORDER BY id ROWS BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING)", 2},
        {"avg(x) OVER (ORDER BY id ROWS BETWEEN 5 PRECEDING AND 2 FOLLOWING)", 300},
        {"count(x) OVER (ORDER BY id::int RANGE 5 PRECEDING), x", 300},
        {"max(x) OVER (ORDER BY id), x", 300},
        {"max(x) OVER (), x", 300},
        {"first_value(x) OVER (ORDER BY id), x", 300},
        {"last_value(x) OVER (ORDER BY id RANGE BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED "
         "FOLLOWING), x",
         300}};
    for (const auto& [function, changed] : cases) {
        const data::stream_definition definition{.sql =
                                                     fmt::format("SELECT id, {} FROM t", function)};
        view_rig view(definition);
        for (int id = 0; id < rows; ++id)
            add_row(view, id, 10);
        ASSERT_THAT(view.step(), SizeIs(rows)) << function;
        counting_store counted(view.store);
        view.opened_store = &counted;
        view.restart(definition);
        counted.entries_read = counted.writes = 0;
        add_row(view, changed, 5);
        EXPECT_THAT(view.step(), SizeIs(testing::AllOf(testing::Ge(1), testing::Le(8))))
            << function;
        EXPECT_LT(counted.entries_read, 150) << function;
        EXPECT_LT(counted.writes, 100) << function;
    }
}

TEST(window_functions, an_overflow_blocks_the_view_until_it_is_gone) {
    view_rig view({.sql = "SELECT id, sum(x::float8 * 1e308) OVER (ORDER BY id) > 0 AS s FROM t"});
    add_row(view, 1, 1);
    add_row(view, 2, 1);
    EXPECT_THAT(view.step(), ElementsAre(HasSubstr("blocked value out of range")));
    add_row(view, 2, 0);
    EXPECT_THAT(view.step(), SizeIs(2));
}

TEST(window_functions, within_final_windows_are_written_once) {
    view_rig view({.sql = "SELECT t AS _key, lag(t) OVER w AS before, count(*) OVER (PARTITION BY "
                          "window_end) AS n FROM s, tumble(to_timestamp(t), '1 minute') "
                          "WINDOW w AS (PARTITION BY window_end ORDER BY t)",
                   .emits_once = true});
    for (const int time : {9, 5, 61})
        EXPECT_THAT(view.put("s", "", fmt::format("{{'t':{}}}", time)), IsEmpty());
    EXPECT_THAT(view.put("s", "", "{'t':70}"),
                UnorderedElementsAre("5 {'before':null,'n':2}", "9 {'before':5,'n':2}"));
}

TEST(subqueries, a_second_row_is_an_error_of_the_rows_that_read_it) {
    view_rig view({.sql = "SELECT t.id, (SELECT tb.id FROM tb WHERE tb.x = t.x) AS b FROM t"});
    add_row(view, 1, 7);
    view.add("tb", "{'id':2}", "{'id':2,'x':8}");
    EXPECT_THAT(view.put("tb", "{'id':3}", "{'id':3,'x':8}"),
                ElementsAre("{'id':1} {'id':1,'b':null}"));
    add_row(view, 1, 8);
    EXPECT_THAT(view.step(), ElementsAre(HasSubstr("blocked more than one row")));
    EXPECT_THAT(view.put("tb", "{'id':2}", ""), ElementsAre("{'id':1} {'id':1,'b':3}"));
}

TEST(subqueries, an_event_is_looked_up_once_if_equalities_correlate_them) {
    view_rig view({.sql = "SELECT s.x, (SELECT count(*) FROM t WHERE t.x = s.x) AS n, "
                          "s.x NOT IN (SELECT t.x FROM t) AS is_other FROM s"});
    add_row(view, 1, 7);
    EXPECT_THAT(view.put("s", "k", "{'x':7}"), ElementsAre("k {'x':7,'n':1,'is_other':false}"));
    EXPECT_THAT(view.put("s", "k", "{'x':8}"), ElementsAre("k {'x':8,'n':0,'is_other':true}"));
    add_row(view, 2, 8);
    EXPECT_THAT(view.step(), IsEmpty());
}

TEST(subqueries, any_other_correlation_makes_events_a_table) {
    view_rig view({.sql = "SELECT s.x, (SELECT count(*) FROM t WHERE t.x < s.x) AS n FROM s"});
    add_row(view, 1, 7);
    const auto first = view.put("s", "", "{'x':9}");
    ASSERT_THAT(first, ElementsAre(testing::EndsWith(" {'x':9,'n':1}")));
    EXPECT_THAT(view.transform().take_warnings().at(0).reason, HasSubstr("every event is kept"));
    add_row(view, 2, 8);
    EXPECT_THAT(view.step(),
                ElementsAre(first[0].substr(0, first[0].find(' ')) + " {'x':9,'n':2}"));
}

TEST(subqueries, any_with_an_inequality_is_a_join_of_events) {
    view_rig view({.sql = "SELECT s.x FROM s WHERE s.x < ANY (SELECT b.x FROM b WHERE b.k = s.k)"});
    EXPECT_THAT(view.put("s", "a", "{'k':1,'x':1}"), IsEmpty());
    EXPECT_THAT(view.put("b", "", "{'k':1,'x':2}"), ElementsAre("a {'x':1}"));
}

TEST(subqueries, a_guard_protects_the_left_side_and_a_comparison_with_the_clock) {
    for (const auto* test :
         {"2 / x::int IN (SELECT b.x::int FROM t b)", "to_timestamp(2 / x::int) > now()"}) {
        view_rig view({.sql = fmt::format("SELECT count(*) FILTER (WHERE x = 0 OR {0}) AS a, "
                                          "count(CASE WHEN x <> 0 THEN {0} END) AS b FROM t",
                                          test)});
        add_row(view, 1, 0);
        EXPECT_THAT(view.step(), ElementsAre("{} {'a':1,'b':0}")) << test;
        EXPECT_THAT(view.put("t", "{'id':1}", ""), ElementsAre("{} {'a':0,'b':0}")) << test;
    }
}

// Consumers store these keys, so they must not change.
TEST(made_up_keys, follow_a_key_that_is_not_selected) {
    view_rig view({.sql = "SELECT sum(x) AS s FROM t GROUP BY id"});
    add_row(view, 1, 7);
    EXPECT_THAT(view.step(), ElementsAre("ra1f49485950735fee41404df2d707420 {'s':7}"));
    add_row(view, 1, 8);
    EXPECT_THAT(view.step(), ElementsAre("ra1f49485950735fee41404df2d707420 {'s':8}"));
}

TEST(made_up_keys, number_the_copies_of_a_row) {
    view_rig view({.sql = "SELECT x FROM t UNION ALL SELECT x FROM t WHERE id > 1"});
    add_row(view, 1, 7);
    EXPECT_THAT(view.step(), ElementsAre("ra217f4d2c7bc5d62dcf92eddcc894c26-1 {'x':7}"));
    add_row(view, 2, 7);
    EXPECT_THAT(view.step(), UnorderedElementsAre("ra217f4d2c7bc5d62dcf92eddcc894c26-2 {'x':7}",
                                                  "ra217f4d2c7bc5d62dcf92eddcc894c26-3 {'x':7}"));
    EXPECT_THAT(view.put("t", "{'id':1}", ""),
                ElementsAre("ra217f4d2c7bc5d62dcf92eddcc894c26-3 -"));
}

TEST(clock, moves_rows_out_and_writes_nothing_in_between) {
    const data::stream_definition definition{
        .sql = "SELECT count(*) AS n FROM t WHERE to_timestamp(x) > now() - interval '100 s'"};
    view_rig view(definition);
    view.now_us = 1000 * second;
    for (int id = 0; id < 200; ++id)
        add_row(view, id, id < 2 ? 950 + id : 5000);
    EXPECT_THAT(view.step(), ElementsAre("{} {'n':200}"));
    counting_store counted(view.store);
    view.opened_store = &counted;
    view.restart(definition);
    view.step();
    counted.entries_read = counted.writes = 0;
    view.now_us = 1049 * second;
    EXPECT_THAT(view.step(), IsEmpty());
    EXPECT_EQ(counted.writes, 0);
    view.now_us = 1050 * second;
    EXPECT_THAT(view.step(), ElementsAre("{} {'n':199}"));
    EXPECT_LT(counted.entries_read, 20);
}

TEST(clock, a_plain_filter_follows_it_if_the_transform_is_stateful) {
    view_rig view(
        {.sql = "SELECT id FROM t WHERE now() - to_timestamp(x) < '10 s'", .keeps_state = true});
    view.now_us = 1000 * second;
    add_row(view, 1, 995);
    EXPECT_THAT(view.step(), ElementsAre("{'id':1} {'id':1}"));
    view.now_us = 1005 * second;
    EXPECT_THAT(view.step(), ElementsAre("{'id':1} -"));
}

TEST(clock, an_event_finds_the_rows_of_the_present) {
    view_rig view(
        {.sql = "SELECT s.x FROM s JOIN t ON t.id = s.x WHERE to_timestamp(t.x) > now()"});
    view.now_us = 1000 * second;
    add_row(view, 1, 5000);
    EXPECT_THAT(view.put("s", "k", "{'x':1}"), ElementsAre("k {'x':1}"));
    view.now_us = 3000 * second;
    view.step();
    add_row(view, 2, 2000);
    EXPECT_THAT(view.put("s", "k", "{'x':2}"), IsEmpty());
}

TEST(grouping_sets, a_window_in_every_set_is_a_key) {
    view_rig view({.sql = "SELECT x, count(*) AS n FROM s, tumble(to_timestamp(t), '1 minute') "
                          "GROUP BY GROUPING SETS ((window_end, x), (window_end))",
                   .emits_once = true});
    view.put("s", "", "{'t':1,'x':5}");
    EXPECT_THAT(view.put("s", "", "{'t':70,'x':5}"),
                UnorderedElementsAre(testing::EndsWith("{'x':5,'n':1}"),
                                     testing::EndsWith("{'x':null,'n':1}")));
}

data::stream_definition counted_once(std::string_view rows) {
    return {
        .sql = fmt::format("SELECT extract(epoch FROM window_end)::int AS _key, sum(10 / x::int) "
                           "AS n FROM ({}) e, tumble(to_timestamp(t), '1 minute') GROUP BY "
                           "window_end",
                           rows),
        .emits_once = true};
}

TEST(first_events, duplicates_do_not_count_in_a_final_window) {
    for (const auto* rows :
         {"SELECT DISTINCT id, t, x FROM s",
          "SELECT DISTINCT ON (id) * FROM s ORDER BY id, _offset",
          "SELECT * FROM (SELECT *, row_number() OVER (PARTITION BY id ORDER BY t) AS r FROM s) q "
          "WHERE r = 1"}) {
        view_rig view(counted_once(rows));
        for (const auto* event : {"{'id':1,'t':5,'x':10}", "{'id':2,'t':6,'x':10}"}) {
            view.put("s", "", event);
            view.restart(counted_once(rows));
            EXPECT_THAT(view.put("s", "", event), IsEmpty()) << rows;
        }
        EXPECT_THAT(view.put("s", "", "{'id':3,'t':70,'x':10}"), ElementsAre("60 {'n':2}")) << rows;
        EXPECT_THAT(view.put("s", "", "{'id':1,'t':5,'x':10}"), IsEmpty()) << rows;
    }
}

TEST(first_events, a_bad_record_hides_no_later_one_and_an_earlier_one_is_late) {
    view_rig view(counted_once("SELECT DISTINCT ON (id) * FROM s ORDER BY id, t"));
    EXPECT_THAT(view.put("s", "", "{'id':1,'t':5,'x':0}"), ElementsAre(HasSubstr("bad division")));
    EXPECT_THAT(view.put("s", "", "{'id':1,'t':6,'x':5}"), IsEmpty());
    EXPECT_THAT(view.put("s", "", "{'id':1,'t':4,'x':1}"), ElementsAre(MatchesRegex("late .*")));
    EXPECT_THAT(view.put("s", "", "{'id':2,'t':70,'x':1}"), ElementsAre("60 {'n':2}"));
}

TEST(first_events, the_last_of_the_duplicates_is_refused) {
    auto definition = counted_once("SELECT DISTINCT ON (id) * FROM s ORDER BY id, t DESC");
    definition.to = "out";
    const auto made = make_transform(definition);
    ASSERT_FALSE(made);
    EXPECT_THAT(made.error().front().reason, HasSubstr("only the first"));
}

}  // namespace
}  // namespace weir::transforms::views
