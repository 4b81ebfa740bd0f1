// Goal: no edit, migration or pause loses or alters results in silence, and a refused edit can be
// undone. Method: restarts with other SQL, other types and fewer records.
#include "tests/unit/transforms/views/view_rig.hpp"

namespace weir::transforms::views {
namespace {

using data::encoding;
using testing::AllOf;
using testing::Not;

constexpr const char* running_count = "SELECT k, count(*) AS n FROM s GROUP BY k";

void expect_refusal_and_undo(const std::string& edited, const char* reason) {
    view_rig view({.sql = running_count});
    view.put("t", "{'id':1}", "{'id':1}");
    for (int count = 0; count < 3; ++count)
        view.put("s", "", "{'k':1}");
    view.first_offsets["s"] = 2;
    view.restart({.sql = edited});
    // The driver saves at once after a start.
    if (view.transform().status().is_undecided) {
        EXPECT_THAT(view.step(), ElementsAre(HasSubstr(reason)));
    } else {
        EXPECT_THAT(view.take_lines(), ElementsAre(HasSubstr(reason)));
    }
    view.restart({.sql = running_count});
    EXPECT_THAT(view.put("s", "", "{'k':1}"), ElementsAre("{'k':1} {'k':1,'n':4}"));
}

TEST(refused_edit, for_a_gap_can_be_undone) {
    expect_refusal_and_undo(std::string(running_count) + " HAVING count(*) > 1", "undo the edit");
}

TEST(refused_edit, that_adds_an_input_can_be_undone) {
    expect_refusal_and_undo("SELECT s.k, count(*) AS n FROM s JOIN t ON t.id = s.k GROUP BY 1",
                            "on_gap");
}

TEST(refused_edit, names_no_source_option_for_plain_events) {
    view_rig view({.sql = running_count});
    view.first_offset = 1;
    view.add("s", "", "{'k':1}");
    view.restart({.sql = running_count});
    EXPECT_THAT(view.put("s", "", "{'k':1}"),
                ElementsAre(AllOf(HasSubstr("retention.ms"), Not(HasSubstr("snapshot")))));
}

data::stream_definition sized_windows(int seconds, bool emits_once, std::string_view more = "") {
    return {.sql = fmt::format("SELECT extract(epoch FROM window_end)::int AS _key, count(*) AS n "
                               "FROM s, tumble(to_timestamp(t), '{} s') GROUP BY window_end {}",
                               seconds, more),
            .emits_once = emits_once};
}

lines send_times(view_rig& view, std::initializer_list<int> times) {
    for (const int each : times)
        view.add("s", "", fmt::format("{{'t':{}}}", each));
    return view.step();
}

TEST(edited_windows, shorter_ones_count_the_events_of_the_open_window) {
    view_rig view(sized_windows(600, true));
    EXPECT_THAT(send_times(view, {5, 610, 900, 620, 1000}), ElementsAre("600 {'n':1}"));
    view.restart(sized_windows(100, true));
    EXPECT_THAT(view.step(), ElementsAre("700 {'n':2}"));
    view.restart(sized_windows(100, true, "HAVING true"));
    EXPECT_THAT(send_times(view, {1010}), ElementsAre("1000 {'n':1}"));
}

TEST(edited_windows, an_undo_repeats_no_final_result) {
    view_rig view(sized_windows(100, true));
    EXPECT_THAT(send_times(view, {5, 110}), ElementsAre("100 {'n':1}"));
    view.restart(sized_windows(600, true));
    EXPECT_THAT(send_times(view, {210}), IsEmpty());
    view.restart(sized_windows(100, true));
    EXPECT_THAT(view.step(), ElementsAre("200 {'n':1}"));
    EXPECT_THAT(send_times(view, {310}), ElementsAre("300 {'n':1}"));
}

TEST(edited_windows, shorter_ones_replace_the_row_of_the_open_window) {
    view_rig view(sized_windows(600, false));
    send_times(view, {5, 610, 1000});
    view.restart(sized_windows(100, false));
    EXPECT_THAT(view.step(), ElementsAre("1200 -", "700 {'n':1}", "1100 {'n':1}"));
}

TEST(edited_windows, need_the_events_of_open_windows_only) {
    view_rig view(sized_windows(60, false));
    for (int time = 0; time < 6000; time += 30)
        send_times(view, {time});
    view.first_offset = 198;
    view.restart(sized_windows(60, false, "HAVING true"));
    EXPECT_THAT(view.step(), IsEmpty());
    view.first_offset = 199;
    view.restart(sized_windows(60, false));
    EXPECT_THAT(view.step(), ElementsAre(HasSubstr("on_gap")));
}

TEST(edited_windows, longer_ones_need_more_events) {
    view_rig view(sized_windows(60, true));
    send_times(view, {5, 65, 125, 185, 245});
    view.first_offset = 2;
    view.restart(sized_windows(600, true));
    EXPECT_THAT(view.step(), ElementsAre(HasSubstr("on_gap")));
}

data::stream_definition windows_by(std::string_view time) {
    return {.sql = fmt::format("SELECT extract(epoch FROM window_end)::int AS _key, count(*) AS n "
                               "FROM s, tumble(to_timestamp({}), '100 s') GROUP BY window_end",
                               time)};
}

TEST(edited_times, are_a_problem_only_if_they_differ) {
    view_rig view(windows_by("t"));
    view.add("s", "", "{'t':50,'u':10}");
    view.put("s", "", "{'t':150,'u':60}");
    view.restart(windows_by("t + 0"));
    EXPECT_THAT(view.step(), IsEmpty());
    EXPECT_EQ(view.transform().status().problem, "");
    view.restart(windows_by("u"));
    view.step();
    EXPECT_THAT(view.transform().take_warnings(),
                testing::Contains(testing::Field(&data::stream_problem::reason,
                                                 HasSubstr("no longer take their time"))));
    view.restart(windows_by("u"));
    EXPECT_THAT(view.transform().status().problem, HasSubstr("weir reset"));
}

TEST(edited_times, are_a_problem_although_the_largest_time_stays) {
    for (const auto* time :
         {"coalesce(u::int, t::int)", "CASE WHEN t = 150 THEN 60 ELSE t::int END"}) {
        view_rig view(windows_by("t"));
        view.add("s", "", "{'t':50,'u':null}");
        view.add("s", "", "{'t':150,'u':60}");
        view.put("s", "", "{'t':160,'u':null}");
        view.restart(windows_by(time));
        view.step();
        EXPECT_THAT(view.transform().status().problem, HasSubstr("changed the times")) << time;
    }
}

TEST(edited_times, with_another_column_are_a_problem_after_retention) {
    view_rig view(windows_by("t"));
    for (const auto* each : {"{'t':50,'u':null}", "{'t':150,'u':60}", "{'t':160,'u':null}"})
        view.put("s", "", each);
    view.first_offset = 1;
    view.restart(windows_by("coalesce(u::int, t::int)"));
    EXPECT_THAT(view.step(), ElementsAre("200 {'n':1}"));
    EXPECT_THAT(view.transform().status().problem, HasSubstr("changed the times"));
}

TEST(edited_times, with_the_same_columns_and_largest_time_are_a_problem_after_retention) {
    for (const bool moves : {false, true}) {
        view_rig view(windows_by("t"));
        send_times(view, {40, 50, 150, 160});
        view.first_offset = 1;
        auto edited = windows_by(moves ? "CASE WHEN t = 150 THEN 60 ELSE t::int END" : "t");
        edited.sql += " HAVING count(*) > 0";
        view.restart(edited);
        view.step();
        EXPECT_EQ(view.transform().status().problem.contains("changed the times"), moves);
    }
}

TEST(edited_times, are_a_problem_if_all_events_leave_the_closed_windows) {
    view_rig view(windows_by("t"));
    send_times(view, {50, 150});
    view.restart(windows_by("t + 100"));
    view.step();
    EXPECT_THAT(view.transform().status().problem, HasSubstr("changed the times"));
}

TEST(edited_times, are_not_suspected_after_an_event_that_was_ahead_of_the_clock) {
    view_rig view(sized_windows(60, false));
    send_times(view, {5, 100, 1'000'064});
    view.now_us += 10 * second;
    view.restart(sized_windows(60, false, "HAVING sum(t) > 0"));
    view.step();
    EXPECT_EQ(view.transform().status().problem, "");
}

TEST(edited_times, are_right_after_an_undo_unless_a_window_has_closed) {
    for (const bool closes : {false, true}) {
        view_rig view(windows_by("t"));
        send_times(view, {50, 150});
        view.restart(windows_by("t + 1"));
        send_times(view, {closes ? 250 : 160});
        EXPECT_THAT(view.transform().status().problem, HasSubstr("changed the times"));
        view.restart(windows_by("t"));
        view.step();
        EXPECT_EQ(view.transform().status().problem.empty(), !closes);
    }
}

data::stream_definition lookup_of(std::string_view stream) {
    return {.sql = fmt::format("SELECT e.n FROM {} e JOIN t ON t.id = e.k", stream)};
}

TEST(edited_inputs, a_stream_that_returns_continues_at_its_offsets) {
    view_rig view(lookup_of("a"));
    view.put("t", "{'id':1}", "{'id':1}");
    EXPECT_THAT(view.put("a", "", "{'k':1,'n':1}"), ElementsAre("- {'n':1}"));
    view.restart(lookup_of("b"));
    EXPECT_THAT(view.put("b", "", "{'k':1,'n':2}"), ElementsAre("- {'n':2}"));
    view.restart(lookup_of("b"));
    view.step();
    view.restart(lookup_of("a"));
    EXPECT_THAT(view.put("a", "", "{'k':1,'n':3}"), ElementsAre("- {'n':3}"));
    view.restart(lookup_of("b"));
    EXPECT_THAT(view.step(), IsEmpty());
}

TEST(edited_inputs, a_stream_that_returns_is_counted_from_its_start) {
    view_rig view({.sql = running_count});
    view.put("s", "", "{'k':1}");
    view.restart({.sql = "SELECT k, count(*) AS n FROM b GROUP BY k"});
    view.put("b", "", "{'k':2}");
    view.restart({.sql = running_count});
    EXPECT_THAT(view.put("s", "", "{'k':1}"),
                testing::UnorderedElementsAre("{'k':1} {'k':1,'n':2}", "{'k':2} -"));
}

data::stream_definition sessions(int gap_seconds) {
    return {.sql = fmt::format("SELECT extract(epoch FROM window_end)::int AS _key, count(*) AS n "
                               "FROM s, session(to_timestamp(t), '{} s') GROUP BY window_end",
                               gap_seconds),
            .emits_once = true};
}

TEST(edited_sessions, a_shorter_gap_divides_the_open_session_and_repeats_no_other) {
    view_rig view(sessions(100));
    EXPECT_THAT(send_times(view, {0, 50, 200, 205, 280, 360}), ElementsAre("150 {'n':2}"));
    view.restart(sessions(20));
    EXPECT_THAT(view.step(), ElementsAre("225 {'n':2}", "300 {'n':1}"));
    view.restart(sessions(10));
    EXPECT_THAT(send_times(view, {365, 400}), ElementsAre("375 {'n':2}"));
}

TEST(edited_sessions, a_longer_gap_repeats_no_event_in_this_rebuild_or_a_later_one) {
    view_rig view(sessions(20));
    EXPECT_THAT(send_times(view, {0, 10, 50}), ElementsAre("30 {'n':2}"));
    auto longer = sessions(100);
    view.restart(longer);
    EXPECT_THAT(send_times(view, {120}), IsEmpty());
    longer.sql += " HAVING true";
    view.restart(longer);
    EXPECT_THAT(send_times(view, {900}), ElementsAre("220 {'n':2}"));
}

TEST(edited_sessions, a_restored_gap_repeats_no_event) {
    view_rig view(sessions(100));
    EXPECT_THAT(send_times(view, {0, 50, 80, 90}), IsEmpty());
    view.restart(sessions(40));
    EXPECT_THAT(view.step(), ElementsAre("40 {'n':1}"));
    view.restart(sessions(20));
    EXPECT_THAT(view.step(), ElementsAre("70 {'n':1}"));
    view.restart(sessions(100));
    EXPECT_THAT(send_times(view, {900}), ElementsAre("190 {'n':2}"));
}

TEST(edited_sessions, a_shorter_gap_needs_the_events_of_the_open_session) {
    view_rig view(sessions(100));
    for (const int each : {200, 280})
        send_times(view, {each});
    view.first_offset = 1;
    view.restart(sessions(20));
    EXPECT_THAT(view.step(), ElementsAre(HasSubstr("on_gap")));
}

TEST(edited_sessions, are_not_replaced_by_windows_that_have_closed) {
    view_rig view(sessions(100));
    send_times(view, {0, 80});
    view.restart(sized_windows(60, true));
    EXPECT_THAT(view.step(), ElementsAre(AllOf(HasSubstr("open sessions"), HasSubstr("undo"))));
    view.restart(sessions(100));
    EXPECT_THAT(send_times(view, {200}), ElementsAre("180 {'n':2}"));
}

class edited_interval : public testing::Test {
  protected:
    static data::stream_definition within(int seconds) {
        return {.sql = fmt::format("SELECT a.t, b.t AS u FROM a LEFT JOIN b ON b.id = a.id AND "
                                   "to_timestamp(b.t) BETWEEN to_timestamp(a.t) AND "
                                   "to_timestamp(a.t) + interval '{} s'",
                                   seconds)};
    }
    lines both_at(int time) {
        view.add("a", "", fmt::format("{{'id':1,'t':{}}}", time));
        return view.put("b", "", fmt::format("{{'id':2,'t':{}}}", time));
    }
    void SetUp() override {
        both_at(0);
        both_at(70);
        EXPECT_THAT(both_at(120), ElementsAre("- {'t':0,'u':null}"));
    }

    view_rig view{within(100)};
};

TEST_F(edited_interval, a_shorter_one_writes_the_events_that_still_waited) {
    view.restart(within(20));
    EXPECT_THAT(view.step(), ElementsAre("- {'t':70,'u':null}"));
    EXPECT_THAT(both_at(151), ElementsAre("- {'t':120,'u':null}"));
}

TEST_F(edited_interval, a_longer_one_repeats_no_unmatched_event) {
    view.restart(within(200));
    EXPECT_THAT(both_at(281), ElementsAre("- {'t':70,'u':null}"));
}

TEST_F(edited_interval, a_shorter_one_does_not_write_a_matched_event_as_unmatched) {
    EXPECT_THAT(view.put("b", "", "{'id':1,'t':200}"), ElementsAre("- {'t':120,'u':200}"));
    view.restart(within(20));
    EXPECT_THAT(both_at(900), ElementsAre("- {'t':70,'u':null}"));
}

TEST_F(edited_interval, a_longer_one_does_not_match_an_event_that_was_written_as_unmatched) {
    view.restart(within(200));
    EXPECT_THAT(view.put("b", "", "{'id':1,'t':180}"),
                ElementsAre("- {'t':70,'u':180}", "- {'t':120,'u':180}"));
}

TEST_F(edited_interval, is_not_edited_again_until_the_earlier_events_have_closed) {
    view.put("b", "", "{'id':1,'t':200}");
    view.restart(within(20));
    view.step();
    view.restart(within(100));
    EXPECT_THAT(view.step(), ElementsAre(AllOf(HasSubstr("still open"), HasSubstr("undo"))));
    view.restart(within(20));
    EXPECT_THAT(both_at(231), IsEmpty());
    view.restart(within(100));
    EXPECT_THAT(both_at(900), ElementsAre("- {'t':231,'u':null}"));
}

class counted_lookup : public testing::Test {
  protected:
    void put_user(int id, const char* plan, const char* labels,
                  encoding id_type = encoding::int32) {
        view.types["t"] = {{"id", {id_type}}, {"plan", {.is = encoding::label, .labels = labels}}};
        view.add("t", fmt::format("{{'id':{}}}", id),
                 fmt::format("{{'id':{},'plan':'{}'}}", id, plan));
    }
    lines click(int id) { return view.put("s", "", fmt::format("{{'u':{}}}", id)); }
    // One click of the plan pro, whose user then changes to free.
    void count_a_click(const std::string& sql) {
        view.restart({.sql = sql});
        put_user(1, "pro", "free,pro");
        click(1);
        put_user(1, "free", "free,pro");
        view.step();
        view.first_offsets["s"] = 1;
        view.restart({.sql = sql});
    }

    const std::string by_plan =
        "SELECT t.plan AS _key, count(*) AS n FROM s JOIN t ON t.id = s.u GROUP BY 1";
    view_rig view{{.sql = by_plan}};
};

TEST_F(counted_lookup, survives_added_labels_and_a_wider_integer) {
    count_a_click(by_plan);
    put_user(2, "team", "free,pro,team");
    EXPECT_THAT(click(2), ElementsAre("team {'n':1}"));
    put_user(3, "pro", "trial,free,pro,team");
    EXPECT_THAT(click(3), ElementsAre("pro {'n':2}"));
    view.restart({.sql = by_plan});
    put_user(4, "team", "trial,free,pro,team", encoding::int64);
    EXPECT_THAT(click(4), ElementsAre("team {'n':2}"));
    EXPECT_THAT(click(1), ElementsAre("free {'n':1}"));
    EXPECT_EQ(view.rebuilds, 0);
}

TEST_F(counted_lookup, is_not_rebuilt_unasked_if_its_state_does_not_fit) {
    const std::string sql = "SELECT max(t.plan) AS m FROM s JOIN t ON t.id = s.u";
    count_a_click(sql);
    view.first_offsets.clear();
    view.restart({.sql = sql});
    put_user(2, "pro", "trial,free,pro");
    EXPECT_THAT(view.step(), ElementsAre(HasSubstr("column 'plan' of 't' has other labels")));
    view.restart({.sql = sql, .accepts_gaps = true});
    EXPECT_THAT(view.step(), ElementsAre("{} {'m':'free'}"));
    EXPECT_THAT(view.rebuild_reason, HasSubstr("other labels"));
}

TEST_F(counted_lookup, is_not_rebuilt_unasked_for_another_layout) {
    count_a_click(by_plan);
    view.first_offsets.clear();
    const auto key = data::summary_keys[0];
    std::string description(*view.committed.get(key));
    description.replace(description.find("plan:"), 4, "PLAN");
    view.committed.put(key, description);
    view.restart({.sql = by_plan});
    EXPECT_THAT(view.step(), ElementsAre(AllOf(HasSubstr("upgrade"), HasSubstr("today's rows"))));
    view.restart({.sql = by_plan, .to = "other"});
    EXPECT_THAT(view.step(), ElementsAre("free {'n':1}"));
}

TEST_F(counted_lookup, names_a_column_that_was_renamed) {
    const auto define = [this](const char* name) {
        return view.put("t", "{'__weir.definition':'t'}",
                        fmt::format("{{'before':null,'after':null,'source':{{'connector':"
                                    "'postgresql'}},'op':'s','definition':{{'oid':1,'columns':"
                                    "[{{'name':'{}','attnum':2}}]}}}}",
                                    name));
    };
    count_a_click(by_plan);
    define("plan");
    EXPECT_THAT(define("tier"), IsEmpty());
    view.types["t"][1].name = "tier";
    EXPECT_THAT(view.put("t", "{'id':2}", "{'id':2,'tier':'pro'}"),
                ElementsAre(HasSubstr("column 'plan' does not exist")));
}

TEST_F(counted_lookup, in_a_table_that_was_empty_stays_without_a_match) {
    for (const auto* key : {"coalesce(t.plan::text, 'none')", "concat(t.id + 1)"}) {
        view_rig view(
            {.sql = fmt::format("SELECT {} AS k, count(*) AS n, sum(t.id) AS s FROM s LEFT "
                                "JOIN t ON t.id = s.u GROUP BY 1",
                                key)});
        EXPECT_EQ(view.put("s", "", "{'u':1}").size(), 1);
        view.types["t"] = {{"id", {encoding::int32}}, {"plan", {encoding::text}}};
        EXPECT_THAT(view.put("t", "{'id':1}", "{'id':1,'plan':'pro'}"), IsEmpty());
        EXPECT_THAT(view.put("s", "", "{'u':1}"), ElementsAre(HasSubstr("'n':1,'s':1")));
    }
}

TEST_F(counted_lookup, is_published_again_to_a_recreated_topic) {
    count_a_click(by_plan);
    ASSERT_TRUE(view.transform().set_result_id("out", 1));
    ASSERT_TRUE(view.transform().set_result_id("out", 2));
    EXPECT_THAT(view.step(), ElementsAre("pro {'n':1}"));
}

class compacted_delete : public testing::Test {
  protected:
    compacted_delete() {
        view.delete_retention_ms = 1000;
        view.restart({.sql = sql});
        for (const auto* key : {"{'id':1}", "{'id':2}", "{'id':3}"})
            view.put("t", key, "{'x':1}");
        view.add("t", "{'id':2}", "");
        view.add("t", "{'id':1}", "{'x':5}");
        view.compact("t", {0, 1, 3});
        view.now_us += 2 * second;
    }

    const std::string sql = "SELECT sum(x) AS s FROM t";
    view_rig view{{.sql = sql}};
};

TEST_F(compacted_delete, is_found_by_reading_the_keys_again) {
    view.restart({.sql = sql});
    EXPECT_THAT(view.step(), ElementsAre("{} {'s':6}"));
    EXPECT_THAT(view.transform().take_warnings().at(0).reason, HasSubstr("removed 1 row"));
    EXPECT_EQ(view.rebuilds, 0);
}

TEST_F(compacted_delete, is_a_lasting_problem_if_records_have_also_expired) {
    view.first_offset = 2;
    for (int run = 0; run < 2; ++run) {
        view.restart({.sql = sql});
        view.step();
        EXPECT_THAT(view.transform().status().problem,
                    AllOf(HasSubstr("write all its rows"), HasSubstr("weir reset")));
    }
    view.restart({.sql = sql, .accepts_gaps = true});
    EXPECT_THAT(view.transform().status().problem, IsEmpty());
}

TEST(compacted_topic, with_expired_records_lacks_no_delete_if_its_backlog_is_whole) {
    const data::stream_definition count{.sql = "SELECT count(*) AS n FROM t"};
    view_rig view(count);
    view.delete_retention_ms = 1000;
    view.restart(count);
    view.put("t", "{'id':1}", "{'x':1}");
    view.put("t", "{'id':2}", "{'x':1}");
    view.add("t", "{'id':3}", "{'x':1}");
    view.first_offset = 1;
    view.now_us += 2 * second;
    view.restart(count);
    EXPECT_THAT(view.step(), ElementsAre("{} {'n':3}"));
    EXPECT_THAT(view.transform().status().problem, IsEmpty());
}

class unwrapped_stream : public testing::Test {
  protected:
    void read_as(data::unwrapping known) {
        view.types["s"] = {{"id", {encoding::int32}}};
        view.unwrapping = known;
        view.restart({.sql = sql});
    }
    lines put(int id) {
        const auto row = fmt::format("{{'id':{}}}", id);
        return view.put("s", row, row);
    }
    std::string problem() { return view.transform().status().problem; }

    std::string sql = "SELECT count(*) AS n FROM s";
    view_rig view{{.sql = sql}};
};

TEST_F(unwrapped_stream, whose_key_was_replaced_counts_each_record) {
    read_as(data::unwrapping::rekeyed);
    put(7);
    EXPECT_THAT(put(7), ElementsAre("{} {'n':2}"));
    EXPECT_THAT(problem(), IsEmpty());
    view.put("s", "{'id':7}", "");
    EXPECT_THAT(problem(), HasSubstr("updates or deletes"));
}

TEST_F(unwrapped_stream, reports_a_change_that_its_source_has_seen) {
    read_as(data::unwrapping::rekeyed);
    put(7);
    view.changed_topic = "s";
    read_as(data::unwrapping::rekeyed);
    EXPECT_THAT(problem(), HasSubstr("cleanup.policy"));
    view.changed_topic = "orders";
    read_as(data::unwrapping::never);
    EXPECT_THAT(problem(), HasSubstr("read \"orders\" instead"));
}

TEST_F(unwrapped_stream, of_an_adopted_state_may_repeat_the_key_of_an_unknown_writer) {
    read_as(data::unwrapping::never);
    put(1);
    put(1);
    view.first_offset = 1;
    read_as(data::unwrapping::suspected);
    EXPECT_THAT(put(1), ElementsAre("{} {'n':3}"));
    EXPECT_THAT(problem(), IsEmpty());
}

TEST_F(unwrapped_stream, may_have_updates_if_the_sql_keeps_the_last_record) {
    sql = "SELECT DISTINCT ON (id) id FROM s ORDER BY id, _offset DESC";
    read_as(data::unwrapping::never);
    put(1);
    view.changed_topic = "s";
    read_as(data::unwrapping::always);
    put(1);
    EXPECT_THAT(problem(), IsEmpty());
    view.put("s", "{'id':1}", "");
    EXPECT_THAT(problem(), HasSubstr("weir reset"));
}

TEST_F(unwrapped_stream, may_have_no_deletes_if_the_sql_keeps_the_last_record) {
    sql =
        "SELECT count(*) AS n FROM (SELECT DISTINCT ON (id) id FROM s "
        "ORDER BY id, _offset DESC) latest";
    view.changed_topic = "orders";
    read_as(data::unwrapping::never);
    put(1);
    EXPECT_THAT(problem(), IsEmpty());
    view.has_hidden_delete = true;
    read_as(data::unwrapping::never);
    EXPECT_THAT(problem(), HasSubstr("read \"orders\" instead"));
}

TEST_F(unwrapped_stream, may_have_no_updates_if_the_sql_also_counts_all_records) {
    sql =
        "SELECT sum(id) AS n FROM (SELECT DISTINCT ON (id) id FROM s "
        "ORDER BY id, _offset DESC) latest UNION ALL SELECT count(*) FROM s";
    sql = fmt::format("SELECT max(n) AS n FROM ({}) counts", sql);
    view.changed_topic = "orders";
    read_as(data::unwrapping::never);
    put(1);
    EXPECT_THAT(problem(), HasSubstr("read \"orders\" instead"));
}

TEST_F(unwrapped_stream, of_an_unknown_writer_reports_a_repeated_key) {
    read_as(data::unwrapping::suspected);
    put(1);
    put(2);
    EXPECT_THAT(problem(), IsEmpty());
    put(1);
    EXPECT_THAT(problem(), HasSubstr("cleanup.policy"));
    view.restart({.sql = sql, .accepts_gaps = true});
    EXPECT_THAT(problem(), IsEmpty());
}

TEST_F(unwrapped_stream, of_an_adopted_state_is_healthy_until_an_update) {
    read_as(data::unwrapping::never);
    put(1);
    read_as(data::unwrapping::if_header_says);
    EXPECT_THAT(put(2), ElementsAre("{} {'n':2}"));
    EXPECT_THAT(problem(), IsEmpty());
    read_as(data::unwrapping::if_header_says);
    put(1);
    EXPECT_THAT(problem(), HasSubstr("weir reset"));
    view.committed.put(data::reset_key, "");
    read_as(data::unwrapping::if_header_says);
    EXPECT_THAT(view.step(), ElementsAre("{} {'n':2}"));
    EXPECT_THAT(problem(), IsEmpty());
}

TEST_F(unwrapped_stream, of_an_adopted_state_reports_an_earlier_update) {
    read_as(data::unwrapping::never);
    put(1);
    put(1);
    read_as(data::unwrapping::always);
    EXPECT_THAT(view.step(), IsEmpty());
    EXPECT_THAT(problem(), HasSubstr("weir reset"));
}

TEST_F(unwrapped_stream, is_windowed_without_its_expired_records) {
    view.types["s"] = {{"t", {encoding::int32}}};
    view.add("s", "{'id':1}", "{'t':1}");
    view.add("s", "{'id':2}", "{'t':61}");
    view.first_offset = 1;
    view.restart(sized_windows(60, false));
    EXPECT_THAT(view.step(), ElementsAre("120 {'n':1}"));
}

TEST(unwrapped_rows, are_a_table_unless_the_sql_needs_a_stream) {
    const data::typed_columns columns = {{"id", {encoding::int32}}, {"t", {encoding::int32}}};
    view_rig table({.sql = "SELECT count(*) AS n FROM s"});
    table.types["s"] = columns;
    table.put("s", "{'id':1}", "{'id':1,'t':1}");
    EXPECT_THAT(table.put("s", "{'id':1}", "{'id':1,'t':2}"), IsEmpty());
    EXPECT_THAT(table.put("s", "{'id':1}", ""), ElementsAre("{} {'n':0}"));

    view_rig stream(sized_windows(60, true));
    stream.types["s"] = columns;
    stream.put("s", "{'id':1}", "{'id':1,'t':1}");
    EXPECT_THAT(stream.put("s", "{'id':2}", "{'id':2,'t':99}"), ElementsAre("60 {'n':1}"));
}

}  // namespace
}  // namespace weir::transforms::views
