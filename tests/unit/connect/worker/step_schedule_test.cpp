// Goal: a stateful transform publishes only at cuts, starves no input, and counts only confirmed
// silence. Method: the pure cores get chosen states at chosen times.
#include "connect/worker/core/step_schedule.hpp"

#include <gtest/gtest.h>

#include "connect/worker/core/change_lists.hpp"
#include "connect/worker/core/cut_format.hpp"
#include "connect/worker/core/silence.hpp"
#include "connect/worker/core/stream_order.hpp"

namespace weir::connect::worker::core {
namespace {

using step_action = step_schedule::action;

// When the action is first chosen after input at time 0; -1 if never.
std::int64_t first_time_of(step_action wanted, const input_state& input) {
    step_schedule schedule(100, 0);
    schedule.on_input(0);
    for (std::int64_t now = 0; now < 5000; ++now) {
        if (schedule.next(input, now) == wanted) return now;
    }
    return -1;
}

TEST(step_schedule, only_saves_between_cuts_and_during_a_load) {
    for (const bool is_within_step : {true, false}) {
        input_state input{
            .is_within_step = is_within_step, .is_loaded = is_within_step, .has_events = true};
        EXPECT_EQ(first_time_of(step_action::publish, input), -1);
        EXPECT_EQ(first_time_of(step_action::take_events, input), -1);
        EXPECT_EQ(first_time_of(step_action::save, input), 1000);
        input.is_full = true;
        EXPECT_EQ(first_time_of(step_action::save, input), 0);
    }
}

TEST(step_schedule, steps_grow_with_the_backlog) {
    input_state input{.is_loaded = true};
    EXPECT_EQ(first_time_of(step_action::publish, input), 5);
    input.has_events = true;
    EXPECT_EQ(first_time_of(step_action::publish, input), 100);
    input.backlog = 1'000'000;
    EXPECT_EQ(first_time_of(step_action::publish, input), 1000);
    input.is_full = true;
    EXPECT_EQ(first_time_of(step_action::publish, input), 0);
}

TEST(step_schedule, publishes_before_a_load_begins) {
    EXPECT_EQ(first_time_of(step_action::publish,
                            {.is_loaded = true, .has_table_step = true, .is_stop_next = true}),
              0);
}

TEST(step_schedule, publishes_without_input_but_first_waits_for_a_backlog) {
    step_schedule schedule(100, 0);
    EXPECT_EQ(schedule.next({.is_loaded = true}, 99), step_action::read);
    EXPECT_EQ(schedule.next({.is_loaded = true, .has_unfetched_events = true}, 100),
              step_action::read);
    EXPECT_EQ(schedule.next({.is_loaded = true}, 100), step_action::publish);
}

TEST(step_schedule, tables_go_first_and_share_the_time_with_events) {
    const input_state both{.is_loaded = true, .has_table_step = true, .has_events = true};
    EXPECT_EQ(first_time_of(step_action::begin_step, both), 0);
    for (const std::int64_t step_ms : {1, 30, 400}) {
        step_schedule schedule(100'000, 0);
        int event_ms = 0;
        for (std::int64_t now = 0; now < 8000;) {
            const bool takes_events = schedule.next(both, now) == step_action::take_events;
            event_ms += takes_events ? 1 : 0;
            now += takes_events ? 1 : step_ms;
        }
        EXPECT_NEAR(event_ms, 4000, 400) << step_ms;
    }
}

TEST(step_schedule, events_wait_only_briefly_for_a_missing_cut) {
    EXPECT_EQ(first_time_of(step_action::take_events,
                            {.is_loaded = true, .awaits_cut = true, .has_events = true}),
              20);
}

TEST(stream_order, partitions_take_turns) {
    const stream_progress all[] = {
        {.has_records = true}, {}, {.has_records = true, .is_timed = true}};
    EXPECT_EQ(next_stream(all, 0, 0), 2U);
    EXPECT_EQ(next_stream(all, 2, 0), 0U);
    EXPECT_FALSE(next_stream({}, 0, 0));
}

TEST(stream_order, a_partition_far_ahead_waits_only_for_a_backlog_that_can_be_read) {
    const auto waits_for = [](stream_progress other, std::int64_t now_ms = 0) {
        const stream_progress all[] = {
            other, {.has_records = true, .is_timed = true, .time_us = 60'000'000}};
        return next_stream(all, 0, now_ms) != 1U;
    };
    EXPECT_TRUE(waits_for({.has_records = true, .is_timed = true, .time_us = 0}, 60'000));
    EXPECT_TRUE(waits_for({.has_unfetched = true, .is_timed = true}));
    EXPECT_FALSE(waits_for({.has_unfetched = true, .is_timed = true}, 60'000));
    EXPECT_FALSE(waits_for({.has_records = true, .is_timed = true, .time_us = 55'000'000}));
    EXPECT_FALSE(waits_for({.has_records = true, .may_take = false, .is_timed = true}));
    EXPECT_FALSE(waits_for({.has_records = true}));
    EXPECT_FALSE(waits_for({.is_timed = true}));
}

// In milliseconds, after a second of silence at offset 7 and then these probes.
std::int64_t silence_after(std::initializer_list<silence::probe> probes) {
    silence partition;
    for (std::int64_t now = 0; now <= 1000; now += 100)
        partition.on_probe({7, 7, now});
    for (const auto& each : probes)
        partition.on_probe(each);
    return partition.length_us() / 1000;
}

TEST(silence, starts_again_after_a_record) {
    EXPECT_EQ(silence_after({}), 1000);
    EXPECT_EQ(silence_after({{8, 8, 1100}, {8, 8, 1200}}), 100);
}

TEST(silence, excludes_unread_offsets_and_lost_connections) {
    EXPECT_EQ(silence_after({{7, 8, 1100}, {7, 8, 1200}}), 0);
    EXPECT_EQ(silence_after({{7, -1, 1100}, {7, -1, 1200}, {7, 7, 1300}}), 0);
}

TEST(silence, excludes_the_time_of_a_stopped_process) {
    EXPECT_EQ(silence_after({{7, 7, 60'000}}), 1000 + probe_interval_ms);
}

TEST(view_cut, names_tables_only_if_it_has_any) {
    const cut with_tables{.n = 1, .loading = {"a"}, .tables = {"a", "b"}};
    EXPECT_EQ(read_cut(write_cut(with_tables)), with_tables);
    EXPECT_FALSE(write_cut({.n = 1}).contains("tables"));
}

TEST(listed_changes, are_split_into_records_that_a_reader_joins) {
    unwrapped_changes all;
    for (int index = 10'000; index < 16'000; ++index)
        all.changed.push_back(std::string(200, 't').append(std::to_string(index)));
    all.deleted = all.changed;
    change_lists lists;
    std::size_t number = 0;
    for (const auto& part : split_changes(all)) {
        const auto text = write_cut({.unwrapped = part});
        EXPECT_LT(text.size(), 300'000U);
        const auto read = read_cut(text);
        ASSERT_TRUE(read);
        take_changes(lists, changes_key("db", number++), &read->unwrapped);
    }
    EXPECT_TRUE(lists["db"] == all);
}

TEST(listed_changes, outlive_cuts_and_end_with_their_first_part) {
    const unwrapped_changes some{.changed = {"a"}};
    const unwrapped_changes none;
    change_lists lists;
    take_changes(lists, changes_key("db", 0), &some);
    take_changes(lists, "db", &none);
    EXPECT_EQ(lists["db"], some);
    take_changes(lists, changes_key("db", 0), &none);
    EXPECT_EQ(lists["db"], none);
    take_changes(lists, changes_key("db", 0), nullptr);
    take_changes(lists, changes_key("db", 1), &some);
    EXPECT_TRUE(lists.empty());
}

}  // namespace
}  // namespace weir::connect::worker::core
