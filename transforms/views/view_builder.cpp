#include "transforms/views/view_builder.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "transforms/views/operators/row_errors.hpp"
#include "transforms/views/plan/planner.hpp"

namespace weir::transforms::views {

view_builder::view_builder(const view_definition& definition, view_state& state,
                           data::result_listener& listener)
    : definition_(definition), state_(state), listener_(listener) {
    for (auto& each : state.inputs)
        each.is_log = has_name(definition.logs, each.tracker.shape.topic);
}

view_builder::~view_builder() = default;

result<void> view_builder::forget_recreated(std::size_t input) {
    auto& of = state_.inputs[input];
    if (of.has_rows && !definition_.options.definition.accepts_gaps)
        return refuse(-1,
                      fmt::format("the topic \"{}\" was deleted and created again; set on_gap = "
                                  "\"accept\" to continue with the records that it has now",
                                  state_.topics[input]));
    state_.progress.forget(input);
    if (of.is_stream) return {};
    discard_flow();
    of.rows->remove_all(nullptr);
    of.has_rows = false;
    of.tracker = {};
    of.tracker.shape.topic = state_.topics[input];
    is_planned_ = false;
    return {};
}

result<std::vector<data::input_partition*>> view_builder::assign(
    std::span<const data::partition_facts> facts) {
    std::vector<data::input_partition*> out;
    const auto& topics = state_.topics;
    for (const auto& each : facts) {
        const auto input =
            static_cast<std::size_t>(std::ranges::find(topics, each.topic) - topics.begin());
        if (input == topics.size()) return refuse(-1, "the SQL does not read " + each.topic);
        if (state_.progress.is_recreated(each)) {
            if (auto done = forget_recreated(input); !done) return std::unexpected(done.error());
        }
        auto& shape = state_.inputs[input].tracker.shape;
        if (each.is_table && !std::exchange(shape.is_declared_table, true)) is_planned_ = false;
        out.push_back(&state_.progress.assign(each, input));
    }
    if (is_planned_) set_roles();
    if (auto done = is_planned_ ? check_gaps(false) : replan(); !done)
        return std::unexpected(done.error());
    return out;
}

void view_builder::set_result_id(std::string_view topic, std::int64_t topic_id) {
    auto& table = state_.results.table(topic);
    if (topic_id == 0 || table.topic_id == topic_id) return;
    state_.is_described = false;
    if (std::exchange(table.topic_id, topic_id) == 0) return;
    if (!first_with(state_.context.store, space_prefix(table.space))) return;
    discard_flow();
    table.erase();
}

// Rows with the former key cannot be found again, so they are a gap unless a truncate came first.
result<bool> view_builder::follow_key(view_input& input, const input_record& record) {
    auto& tracker = input.tracker;
    if (input.is_stream || !tracker.is_captured || !record.value.record->key) return true;
    if (tracker.fits_key(record)) return true;
    const bool is_former = tracker.is_outdated(record);
    const bool loses_rows =
        is_former ? !record.is_read_again || definition_.options.is_query
                  : first_with(state_.context.store, space_prefix(input.space)).has_value();
    if (loses_rows) {
        const auto text = fmt::format(
            "the key of the table in \"{}\" has changed, so the rows that "
            "were captured before cannot be used; `weir snapshot` writes "
            "them again",
            tracker.shape.topic);
        if (!definition_.options.definition.accepts_gaps)
            return refuse(-1, text + "; then set on_gap = \"accept\"");
        state_.warn(text);
    }
    if (is_former) return false;
    discard_flow();
    input.rows->remove_all(nullptr);
    return true;
}

result<void> view_builder::truncate(const partition_state& from) {
    if (std::ranges::count(state_.progress.partitions, from.input, &partition_state::input) > 1) {
        const auto text = fmt::format(
            "the table in \"{}\" was truncated, but the partitions of the "
            "topic may have no common order",
            from.topic);
        if (definition_.options.is_query) return refuse(-1, text);
        if (!definition_.options.definition.accepts_gaps)
            return refuse(-1, text +
                                  "; on_gap = \"accept\" applies the truncate, which is right "
                                  "if Weir's own source has written the topic");
        state_.warn(text);
    }
    state_.inputs[from.input].rows->remove_all(flow_.get());
    return {};
}

std::string view_builder::layout_of(const plan& of) const {
    auto out = layout_text(of);
    for (const auto& each : of.results)
        out += each.key_prefix;
    for (std::size_t index = 0; index < of.inputs.size(); ++index) {
        for (const auto& each : of.inputs[index].columns) {
            const auto& history = state_.inputs[index].tracker.history;
            for (const auto& name : history.names_of(each.name))
                out += name + ",";
            if (const auto* value = history.default_of(each.name))
                out += fmt::format("{}={};", each.name, *value);
        }
    }
    return out;
}

void view_builder::discard_flow() {
    flow_.reset();
    state_.built_layout.clear();
    state_.is_described = false;
}

void view_builder::set_roles() {
    auto& progress = state_.progress;
    for (auto& each : progress.partitions) {
        if (each.input >= state_.inputs.size()) continue;
        const auto& input = state_.inputs[each.input];
        const auto* use = plan_ ? &plan_->inputs[each.input] : nullptr;
        each.is_stream = input.is_stream;
        each.is_timed = use != nullptr && use->is_timed;
        const bool is_loaded_first = use != nullptr && use->is_looked_up && !use->is_timed;
        using enum data::input_role;
        const auto role = input.is_empty()                      ? unknown
                          : input.is_stream && !is_loaded_first ? stream
                                                                : table;
        progress.needs_rewind |= each.role != unknown && each.role != role;
        each.role = role;
    }
    progress.count_behind();
}

result<void> view_builder::replan() {
    std::vector<input_shape> shapes;
    shapes.reserve(state_.inputs.size());
    for (const auto& each : state_.inputs)
        shapes.push_back(each.tracker.shape);
    auto made = make_plan(definition_.statements, definition_.options, shapes);
    const bool fits = made && state_.built_statements == definition_.statements_text &&
                      state_.built_layout == layout_of(**made);
    if (!fits) discard_flow();
    if (flow_) flow_->flush();
    flow_.reset();
    if (!made) misfit_ = made.error();
    plan_ = std::move(made).value_or(nullptr);
    state_.context.running = plan_.get();
    state_.is_described = false;
    is_planned_ = true;
    std::vector<std::size_t> incomplete;
    for (std::size_t index = 0; index < shapes.size(); ++index) {
        auto& input = state_.inputs[index];
        const auto* use = plan_ ? &plan_->inputs[index] : nullptr;
        if (use != nullptr) input.is_log = use->is_log;
        const bool was_stream = std::exchange(
            input.is_stream, input.is_log || shapes[index].kind == input_kind::stream);
        if (!input.is_stream && input.tracker.is_keyless)
            return refuse(-1,
                          fmt::format("the table in \"{}\" has no key; give it a primary key, or "
                                      "read _op to use its changes as a stream",
                                      shapes[index].topic));
        const bool lacks_rows =
            input.has_rows && !input.is_stream &&
            (was_stream || (use != nullptr && input.reader.lacks_any(use->columns)));
        if (lacks_rows) incomplete.push_back(index);
        if (lacks_rows || input.is_stream || !input.has_rows) input.reader.forget_rows();
        input.reader.prepare(use, definition_.options.definition.input);
    }
    set_roles();
    for (const auto each : incomplete)
        state_.progress.read_again(each, true);
    if (auto complete = check_gaps(false); !complete) return complete;
    for (const auto each : incomplete) {
        discard_flow();
        state_.inputs[each].rows->remove_all(nullptr);
    }
    if (!state_.built_layout.empty())
        flow_ = std::make_unique<dataflow>(state_.context, state_.results, definition_.query);
    return {};
}

// What an input without records will be is only assumed, so that waits for a cut.
result<void> view_builder::check_gaps(bool is_at_cut) {
    for (auto& each : state_.progress.partitions) {
        if (each.gap_offset < 0 || !plan_) continue;
        const bool is_empty = state_.inputs[each.input].is_empty();
        if (is_empty && !is_at_cut) continue;
        const bool may_start_late = each.is_stream || is_empty;
        const bool is_needed = plan_->inputs[each.input].needs_history &&
                               !(may_start_late && each.start_offset >= each.first_offset);
        if (is_needed && !definition_.options.definition.accepts_gaps)
            return refuse(
                -1,
                fmt::format("the result needs the records of \"{}\" from offset {} of partition "
                            "{}, but retention has removed those before {}; set on_gap = "
                            "\"accept\" to build it without them. compact = true on the source "
                            "keeps all rows of a table, and `weir snapshot` writes them again",
                            each.topic, each.gap_offset, each.partition, each.first_offset));
        if (!is_empty) each.gap_offset = -1;
    }
    return {};
}

void view_builder::erase_operator_state() {
    auto& store = state_.context.store;
    for (const auto& [number, usage] : store.usage()) {
        const auto owner = std::ranges::find(state_.inputs, number, &view_input::space);
        const bool is_unused_table = number >= space::first_table && number < space::first_result &&
                                     (owner == state_.inputs.end() || owner->is_stream);
        if (!is_unused_table && number < space::first_operator) continue;
        range_scan entries(store, {space_prefix(number)});
        while (const auto* each = entries.next()) {
            store.erase(each->key);
            listener_.on_safe_point();
        }
    }
}

// Until the end the store says that a rebuild is due, so it can be committed at any point.
result<void> view_builder::rebuild() {
    auto& context = state_.context;
    for (std::size_t index = 0; index < state_.inputs.size(); ++index) {
        const auto& input = state_.inputs[index];
        if (input.is_stream && input.has_rows)
            state_.progress.read_again(index, plan_->inputs[index].feeds_state);
    }
    if (auto complete = check_gaps(false); !complete) return complete;
    if (state_.has_published)
        listener_.on_rebuild(state_.built_statements != definition_.statements_text
                                 ? "the SQL has changed"
                                 : "an input has its first record or other types, or the output "
                                   "has changed");
    context.is_replaying = state_.progress.has_stream_behind();
    context.watermark_us = context.is_replaying ? data::no_time : context.closed_us;
    flow_ = std::make_unique<dataflow>(context, state_.results, definition_.query);
    state_.is_described = false;
    state_.store();
    erase_operator_state();
    row_errors(context).clear();
    state_.results.retract_all(listener_);
    flow_->start();
    // An outer join has less to take back if the tables on its right come first.
    for (auto each = state_.inputs.rbegin(); each != state_.inputs.rend(); ++each)
        each->rows->add_all_to(*flow_, listener_);
    state_.built_statements = definition_.statements_text;
    state_.built_layout = layout_of(*plan_);
    state_.is_described = false;
    return {};
}

}  // namespace weir::transforms::views
