#include "connect/worker/core/step_schedule.hpp"

#include <algorithm>

namespace weir::connect::worker::core {
namespace {

// The least time between two commits while input trickles in.
constexpr std::int64_t step_pace_ms = 5;
// Windows also close without input.
constexpr std::int64_t quiet_step_ms = 100;
// Longer steps write hot keys less often.
constexpr std::int64_t long_step_intervals = 10;
constexpr std::int64_t long_step_backlog = 20'000;
// Keeps a step within the transaction timeout.
constexpr std::int64_t step_ms_max = 600'000;
constexpr std::int64_t events_wait_ms_max = 20;
constexpr std::int64_t events_turn_ms_max = 1000;

}  // namespace

step_schedule::action step_schedule::next(const input_state& input, std::int64_t now_ms) {
    if (input.is_loaded && !input.is_within_step)
        return is_publish_due(input, now_ms) ? action::publish : choose_input(input, now_ms);
    if (has_unsaved_input_ && (input.is_full || is_save_due(now_ms))) return action::save;
    if (input.is_within_step) return action::take_rows;
    return input.has_table_step ? action::begin_step : action::read;
}

bool step_schedule::is_save_due(std::int64_t now_ms) const {
    return now_ms - saved_at_ms_ >= std::min(long_step_intervals * interval_ms_, step_ms_max);
}

bool step_schedule::is_publish_due(const input_state& input, std::int64_t now_ms) const {
    const bool is_busy = input.has_table_step || input.has_events || input.has_unfetched_events;
    if (!unpublished_since_ms_)
        return is_busy ? is_save_due(now_ms) : now_ms - published_at_ms_ >= quiet_step_ms;
    if (input.is_full || input.is_stop_next) return true;
    if (!is_busy) return now_ms - published_at_ms_ >= step_pace_ms;
    const auto intervals = input.backlog >= long_step_backlog ? long_step_intervals : 1;
    return now_ms - *unpublished_since_ms_ >= std::min(intervals * interval_ms_, step_ms_max);
}

step_schedule::action step_schedule::choose_input(const input_state& input, std::int64_t now_ms) {
    const bool wants_events = input.has_events || input.has_unfetched_events;
    const bool wants_tables = input.has_table_step || input.awaits_cut;
    if (!wants_events) events_until_ms_ = 0;
    if (!input.has_events || !wants_tables || now_ms < events_until_ms_) {
        events_wait_since_ms_.reset();
    } else if (!events_wait_since_ms_) {
        events_wait_since_ms_ = now_ms;
    } else if (const auto waited = now_ms - *events_wait_since_ms_; waited >= events_wait_ms_max) {
        events_until_ms_ = now_ms + std::min(waited, events_turn_ms_max);
        events_wait_since_ms_.reset();
    }
    if (wants_tables && now_ms >= events_until_ms_) {
        if (input.has_table_step) return action::begin_step;
    } else if (input.has_events) {
        return action::take_events;
    }
    return unpublished_since_ms_ || input.has_table_step ? action::read_briefly : action::read;
}

void step_schedule::on_input(std::int64_t now_ms) {
    has_unsaved_input_ = true;
    if (!unpublished_since_ms_) unpublished_since_ms_ = now_ms;
}

void step_schedule::on_saved(std::int64_t now_ms) {
    has_unsaved_input_ = false;
    saved_at_ms_ = now_ms;
}

void step_schedule::on_published(std::int64_t now_ms) {
    on_saved(now_ms);
    unpublished_since_ms_.reset();
    published_at_ms_ = now_ms;
}

}  // namespace weir::connect::worker::core
