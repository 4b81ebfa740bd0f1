#include "transforms/views/missed_deletes.hpp"

#include <fmt/format.h>

namespace weir::transforms::views {
namespace {

// Returns whether records have waited for longer than a tombstone is kept.
bool observe_backlog(view_state& state, partition_state& of, const data::partition_facts& facts) {
    // Each stored time is a transaction, also without input.
    constexpr std::int64_t store_interval_ms_min = 60'000;
    auto& watch = of.deletes;
    if (watch.current_ms == 0) watch.current_ms = facts.asked_at_ms;
    if (watch.read_offset < 0) watch.read_offset = of.next_offset;
    const bool is_overdue = std::exchange(watch.read_offset, of.next_offset) < facts.end_offset &&
                            facts.asked_at_ms - watch.current_ms > facts.delete_retention_ms;
    if (of.next_offset >= watch.pending_offset) {
        watch.current_ms = std::max(watch.current_ms, watch.pending_ms);
        watch.pending_offset = facts.end_offset;
        watch.pending_ms = facts.asked_at_ms;
    }
    if (is_overdue || of.next_offset >= facts.end_offset) watch.current_ms = facts.asked_at_ms;
    if (watch.current_ms - watch.stored_ms >
        std::max(facts.delete_retention_ms / 8, store_interval_ms_min)) {
        watch.stored_ms = watch.current_ms;
        state.is_described = false;
    }
    return is_overdue;
}

void begin_delete_check(view_state& state, std::size_t index) {
    auto& input = state.inputs[index];
    auto& progress = state.progress;
    state.is_described = false;
    input.is_being_checked = state.is_checking_deletes = true;
    for (auto& each : progress.partitions) {
        if (each.input != index) continue;
        each.seen_offset = std::max(each.seen_offset, each.next_offset);
        each.replay_offset = std::max(each.replay_offset, each.end_offset);
        each.deletes.whole_offset = each.next_offset;
        each.deletes.check_offset = std::exchange(each.next_offset, each.first_offset);
    }
    progress.needs_rewind = true;
    progress.count_behind();
}

void accept_missed_deletes(view_state& state, std::size_t index) {
    auto& input = state.inputs[index];
    if (!input.may_lack_deletes || !state.definition.accepts_gaps()) return;
    input.may_lack_deletes = state.is_described = false;
    state.warn(fmt::format("deletes in \"{}\" may have been compacted before they were read",
                           state.topics[index]));
}

// A row whose record has expired looks like a deleted one, so no row is removed.
void finish_partial_check(view_state& state, std::size_t index) {
    auto& input = state.inputs[index];
    const bool has_holes = std::ranges::any_of(state.progress.partitions, [&](const auto& each) {
        return each.input == index && each.deletes.whole_offset < each.replay_offset;
    });
    const bool may_lack = (has_holes || input.may_lack_deletes) && input.rows->has_unmarked();
    cancel_delete_check(state, index);
    input.may_lack_deletes = may_lack;
    accept_missed_deletes(state, index);
}

}  // namespace

void watch_deletes(view_state& state, std::span<const data::partition_facts> facts,
                   std::span<data::input_partition* const> partitions) {
    std::vector<bool> is_overdue(state.inputs.size());
    for (std::size_t index = 0; index < facts.size(); ++index) {
        auto& each = static_cast<partition_state&>(*partitions[index]);
        if (facts[index].delete_retention_ms < 0) continue;
        if (observe_backlog(state, each, facts[index])) is_overdue[each.input] = true;
    }
    for (std::size_t index = 0; index < state.inputs.size(); ++index) {
        auto& input = state.inputs[index];
        if (is_overdue[index] && input.has_rows && !input.is_stream && !input.is_being_checked)
            begin_delete_check(state, index);
        accept_missed_deletes(state, index);
    }
}

void finish_delete_check(view_state& state, std::size_t input, dataflow* flow) {
    if (state.has_expired(input)) return finish_partial_check(state, input);
    if (const auto count = state.inputs[input].rows->remove_unmarked(flow); count > 0) {
        state.warn(fmt::format(
            "removed {} row{} of \"{}\" whose deletes were compacted before they were read; to "
            "keep deletes for longer, raise the topic's delete.retention.ms",
            count, count == 1 ? "" : "s", state.topics[input]));
    }
    cancel_delete_check(state, input);
}

void cancel_delete_check(view_state& state, std::size_t input) {
    auto& table = state.inputs[input];
    table.rows->erase_marks();
    table.is_being_checked = table.may_lack_deletes = state.is_described = false;
    for (auto& each : state.progress.partitions) {
        if (each.input == input) each.deletes.check_offset = 0;
    }
}

}  // namespace weir::transforms::views
