// Goal: the rules of the watermark, and what a bad event or a rebuild does to windows.
// Method: events whose time is a number of seconds; `grace` and `idle` are 10 s.
#include "tests/unit/transforms/views/view_rig.hpp"

namespace weir::transforms::views {
namespace {

// The key of a result is the end of its window.
data::stream_definition per_minute(std::string_view value = "count(*)",
                                   std::string_view rest = "") {
    return {
        .sql = fmt::format("SELECT extract(epoch FROM window_end)::int AS _key, {} AS n FROM s, "
                           "tumble(to_timestamp(t), '1 minute') {} GROUP BY window_end",
                           value, rest),
        .emits_once = true};
}

lines event_at(view_rig& view, int time, int partition = 0) {
    view.add("s", "", fmt::format("{{'t':{}}}", time), partition);
    return view.step();
}

TEST(windows, close_after_the_grace_and_then_reject_events) {
    view_rig view(per_minute());
    for (const int time : {5, 69, 59})
        EXPECT_THAT(event_at(view, time), IsEmpty());
    EXPECT_THAT(event_at(view, 70), ElementsAre("60 {'n':2}"));
    view.restart(per_minute());
    EXPECT_THAT(event_at(view, 30), ElementsAre("late 40"));
}

TEST(windows, a_rejected_event_moves_the_time_and_one_from_the_future_does_not) {
    view_rig view(per_minute("count(*)", "WHERE t <> 70"));
    event_at(view, 5);
    EXPECT_THAT(event_at(view, 1'000'061), IsEmpty());
    EXPECT_THAT(view.put("s", "", "{'t':null}"), IsEmpty());
    EXPECT_THAT(event_at(view, 70), ElementsAre("60 {'n':1}"));
}

TEST(windows, a_partition_holds_them_until_it_is_idle) {
    view_rig view(per_minute(), 2);
    event_at(view, 5);
    view.partitions[1]->silent_us = 9 * second;
    EXPECT_THAT(event_at(view, 70), IsEmpty());
    EXPECT_EQ(view.transform().status().holder, view.partitions[1]);
    view.partitions[1]->silent_us = 10 * second;
    EXPECT_THAT(view.step(), ElementsAre("60 {'n':1}"));
}

TEST(windows, silence_closes_only_the_last_window) {
    view_rig view(per_minute());
    event_at(view, 50);
    view.partitions[0]->silent_us = 19 * second;
    EXPECT_THAT(view.step(), IsEmpty());
    view.partitions[0]->silent_us = 5000 * second;
    EXPECT_THAT(view.step(), ElementsAre("60 {'n':1}"));
    EXPECT_EQ(view.transform().status().watermark_us, 60 * second);
}

TEST(windows, a_bad_event_changes_nothing) {
    view_rig view(per_minute("sum(6 / x::int)", ", unnest(xs) AS x"));
    view.put("s", "", "{'t':1,'xs':[1]}");
    EXPECT_THAT(view.put("s", "", "{'t':2,'xs':[2,0]}"), ElementsAre("bad division by zero"));
    EXPECT_THAT(view.put("s", "", "{'xs':[2]}"), ElementsAre("bad the event time is null"));
    EXPECT_THAT(event_at(view, 70), ElementsAre("60 {'n':6}"));
}

TEST(windows, a_rebuild_leaves_closed_windows_alone) {
    view_rig view(per_minute());
    for (const int time : {5, 70, 6})
        event_at(view, time);
    view.restart(per_minute("sum(t)"));
    EXPECT_THAT(view.step(), IsEmpty());
    EXPECT_THAT(event_at(view, 130), ElementsAre("120 {'n':70}"));
}

TEST(windows, repaired_sql_publishes_the_windows_that_an_error_held_back) {
    view_rig view(per_minute("1 / (count(*) - 1)"));
    event_at(view, 5);
    EXPECT_THAT(event_at(view, 70), ElementsAre(HasSubstr("blocked division by zero")));
    view.restart(per_minute());
    EXPECT_THAT(view.step(), ElementsAre("60 {'n':1}"));
}

TEST(windows, a_day_with_a_zone_has_its_real_length) {
    view_rig view({.sql = "SELECT window_start AS _key, window_end AS e FROM s, "
                          "tumble(t, '1 day', zone => 'Europe/Berlin')"});
    EXPECT_THAT(view.put("s", "", "{'t':'2026-03-29T12:00:00Z'}"),
                ElementsAre("2026-03-28T23:00:00+00:00 {'e':'2026-03-29T22:00:00+00:00'}"));
}

TEST(windows, an_unmatched_event_is_written_once_when_its_interval_has_passed) {
    data::stream_definition joined{.sql = R"(
        SELECT a.id, b.t FROM a LEFT JOIN b ON b.id = a.id AND to_timestamp(b.t)
        BETWEEN to_timestamp(a.t) AND to_timestamp(a.t) + interval '5 s')"};
    view_rig view(joined);
    view.put("a", "x", "{'id':1,'t':0}");
    view.put("a", "y", "{'id':2,'t':0}");
    EXPECT_THAT(view.put("b", "", "{'id':1,'t':5}"), ElementsAre("x {'id':1,'t':5}"));
    view.put("a", "z", "{'id':3,'t':30}");
    EXPECT_THAT(view.put("b", "", "{'id':9,'t':15}"), IsEmpty());
    EXPECT_THAT(view.put("b", "", "{'id':9,'t':16}"), ElementsAre("y {'id':2,'t':null}"));
    joined.sql += " WHERE a.id > 0";
    view.restart(joined);
    EXPECT_THAT(view.put("b", "", "{'id':3,'t':31}"), ElementsAre("z {'id':3,'t':31}"));
}

}  // namespace
}  // namespace weir::transforms::views
