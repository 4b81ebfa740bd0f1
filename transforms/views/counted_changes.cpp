#include "transforms/views/counted_changes.hpp"

#include <fmt/format.h>

namespace weir::transforms::views {
namespace {

bool counts_records(const view_state& state, std::size_t index) {
    const auto& input = state.inputs[index];
    const auto* running = state.context.running;
    if (!input.is_stream || running == nullptr) return false;
    if (input.is_log || input.needs_stream || input.tracker.is_keyless) return false;
    return running->inputs[index].needs_history;
}

bool is_watched(const view_state& state, std::size_t index) {
    return state.inputs[index].is_unwrapped && counts_records(state, index);
}

// As DISTINCT ON (id) ... ORDER BY id, _offset DESC does, which is right for updates.
bool picks_one_record(const plan& in, const plan_node& node, std::size_t index) {
    if (node.kind != plan_kind::rank || node.rank.limit != 1 || node.rank.order.empty())
        return false;
    const auto& [type, name, origin] = in.places[node.rank.order.front().by];
    return name.starts_with('_') && origin->kind == plan_kind::scan && origin->scan.input == index;
}

// Whether an operator stores records of the input that no such rank has picked.
bool stores_unpicked(const plan& in, const plan_node& node, std::size_t index, bool is_stored) {
    if (node.kind == plan_kind::scan) return is_stored && node.scan.input == index;
    const bool picks = picks_one_record(in, node, index);
    for (std::size_t side = 0; side < node.inputs.size(); ++side) {
        const bool stores = !picks && (is_stored || node.stores(side));
        if (stores_unpicked(in, *node.inputs[side], index, stores)) return true;
    }
    return false;
}

bool allows_updates(const plan& in, std::size_t index) {
    const auto picks = [&](const plan_node& node) { return picks_one_record(in, node, index); };
    const auto counts = [&](const auto* root) { return stores_unpicked(in, *root, index, false); };
    return std::ranges::any_of(in.nodes, picks) && std::ranges::none_of(in.roots, counts);
}

// A topic that began as a stream is read as one, also after a view has begun to write it.
bool may_count_view_rows(const view_state& state, std::size_t index) {
    const auto& input = state.inputs[index];
    const auto* running = state.context.running;
    return input.is_stream && !input.is_log && !input.is_unwrapped && running != nullptr &&
           running->inputs[index].feeds_state;
}

bool needs_keys(const view_state& state, std::size_t index) {
    return is_watched(state, index) &&
           state.inputs[index].unwrapping >= data::unwrapping::suspected;
}

// With row keys, the records themselves show it. A change may lie before a later start.
bool has_reported_change(const view_state& state, std::size_t index) {
    const auto& input = state.inputs[index];
    if (input.changed_topic.empty() || (input.is_unwrapped && has_row_keys(input))) return false;
    const auto starts_late = [&](const partition_state& each) {
        return each.input == index && each.start_offset > 0;
    };
    if (!counts_records(state, index)) return false;
    if (!input.has_hidden_delete && allows_updates(*state.context.running, index)) return false;
    return std::ranges::none_of(state.progress.partitions, starts_late);
}

}  // namespace

bool has_row_keys(const view_input& input) {
    return input.unwrapping >= data::unwrapping::if_header_says;
}

void collect_keys(view_state& state) {
    if (state.built_layout.empty() || state.context.is_replaying) return;
    auto& progress = state.progress;
    for (std::size_t index = 0; index < state.inputs.size(); ++index) {
        auto& input = state.inputs[index];
        // A key that may be shared by several rows must not make a healthy state a problem.
        if (!has_row_keys(input) || !needs_keys(state, index)) continue;
        if (std::exchange(input.has_keys, true)) continue;
        state.is_described = false;
        for (auto& each : progress.partitions) {
            const auto start = std::max(each.first_offset, each.start_offset);
            if (each.input != index || start >= each.next_offset) continue;
            each.seen_offset = std::max(each.seen_offset, each.next_offset);
            each.replay_offset = each.deletes.check_offset = std::exchange(each.next_offset, start);
            progress.needs_rewind = true;
        }
        progress.count_behind();
    }
}

void forget_keys(view_state& state) {
    // This includes the keys of former inputs.
    if (std::ranges::none_of(state.inputs, &view_input::is_being_checked))
        erase_range(state.context.store, {space_prefix(space::found_rows)});
    for (std::size_t index = 0; index < state.inputs.size(); ++index) {
        auto& input = state.inputs[index];
        if (input.has_keys && input.is_stream) input.rows->erase_marks();
        input.has_keys = needs_keys(state, index);
        input.has_counted_change = false;
    }
    for (auto& each : state.progress.partitions) {
        if (each.is_stream) each.deletes.check_offset = 0;
    }
}

void note_record(view_state& state, std::size_t index, const sql::decoded_record& record) {
    auto& input = state.inputs[index];
    if (input.has_counted_change || !record.record->key || !is_watched(state, index)) return;
    if (!record.is_tombstone()) {
        if (!input.has_keys || !needs_keys(state, index)) return;
        auto& store = state.context.store;
        const auto key =
            space_prefix(space::found_rows, space_prefix(input.space, *record.record->key));
        if (!store.get(key)) return store.put(key, "");
        if (allows_updates(*state.context.running, index)) return;
    }
    input.has_counted_change = true;
    input.rows->erase_marks();
    state.is_described = false;
}

void note_view_row(view_state& state, std::size_t index, const sql::decoded_record& record) {
    auto& input = state.inputs[index];
    if (input.has_counted_change || record.change == "c" || !may_count_view_rows(state, index))
        return;
    if (!record.is_tombstone() && allows_updates(*state.context.running, index)) return;
    input.has_counted_change = true;
    state.is_described = false;
}

std::string counted_change_problem(const view_state& state, std::size_t index) {
    const auto& input = state.inputs[index];
    if (input.has_counted_change && may_count_view_rows(state, index) &&
        !state.definition.accepts_gaps())
        return fmt::format(
            "\"{}\" began as a stream and now has the updates of a table, but each record is "
            "counted "
            "as a row; stop its writer, delete that topic, reset the writer, and then run {}; to "
            "keep counting records, set on_gap = \"accept\"",
            state.topics[index], state.definition.reset_command());
    const bool is_seen = input.has_counted_change && is_watched(state, index);
    if (!is_seen && !has_reported_change(state, index)) return {};
    if (is_seen && has_row_keys(input))
        return fmt::format(
            "\"{}\" holds a captured table, but the state has counted its changes as rows; to read "
            "it as a table, {}",
            state.topics[index], state.reload_advice(index));
    if (state.definition.accepts_gaps()) return {};
    const bool is_derived =
        !input.changed_topic.empty() && input.changed_topic != state.topics[index];
    const auto remedy =
        is_derived
            ? fmt::format("read \"{}\" instead, with the SQL in between as a subquery",
                          input.changed_topic)
            : fmt::format(
                  "if the key identifies a row, set the topic's cleanup.policy to compact and {}; "
                  "otherwise read the table from a source that keeps its key and its own topic",
                  state.reload_advice(index));
    return fmt::format(
        "\"{}\" seems to have updates or deletes, but each record is counted as a row; {}; to keep "
        "counting records, set on_gap = \"accept\"",
        state.topics[index], remedy);
}

}  // namespace weir::transforms::views
