#include "transforms/views/moved_times.hpp"

#include <fmt/format.h>

namespace weir::transforms::views {
namespace {

name_list time_columns_of(const plan& of, std::size_t input) {
    name_list out;
    for (const auto& scan : of.nodes) {
        if (scan.kind != plan_kind::scan || scan.scan.input != input) continue;
        for (const auto& column : scan.scan.columns) {
            const auto reads_it = [&](const plan_node& each) {
                return each.kind == plan_kind::event_time &&
                       of.depends_on(each.window.time, {column.place});
            };
            if (std::ranges::any_of(of.nodes, reads_it)) add_name(out, column.name);
        }
    }
    return out;
}

// Equal texts compute equal times from the records of one input, whatever else the plans do.
class time_text_writer {
  public:
    time_text_writer(const plan& of, std::size_t input) : plan_(of), input_(input) {}

    // Empty if a time depends on more than functions of the record's columns.
    std::string text() {
        for (const auto& each : plan_.nodes) {
            if (each.kind == plan_kind::event_time && reads_input(each)) append(each.window.time);
        }
        return is_known_ ? text_ : std::string();
    }

  private:
    bool reads_input(const plan_node& node) const {
        if (node.kind == plan_kind::scan) return node.scan.input == input_;
        return std::ranges::any_of(node.inputs, [this](auto* each) { return reads_input(*each); });
    }

    void append(slot value) {
        const auto* origin = plan_.places[value].origin;
        is_known_ = is_known_ && origin != nullptr && text_.size() < text_bytes_max;
        if (!is_known_) return;
        const auto& columns = origin->scan.columns;
        const auto column = std::ranges::find(columns, value, &named_slot::place);
        const auto computed = std::ranges::find(origin->assignments, value, &assignment::into);
        if (column != columns.end() && origin->scan.input == input_) {
            append_bytes(column->name, text_);
        } else if (computed != origin->assignments.end() && origin->kind == plan_kind::compute) {
            append(computed->value);
        } else {
            is_known_ = false;
        }
    }

    void append(const expression& value) {
        if (value.kind == sql::expression_kind::column) return append(value.index);
        is_known_ = is_known_ && value.kind != sql::expression_kind::derived;
        text_ += fmt::format("({} {} {} {:d} {} ", std::to_underlying(value.kind),
                             std::to_underlying(value.type.id), value.index, value.is_all,
                             value.function != nullptr ? value.function->name : "");
        if (value.is_literal_text()) {
            append_bytes(value.constant.text(), text_);
        } else if (value.is_constant()) {
            append_value(value.constant, {value.type}, text_);
        }
        for (const auto& each : value.arguments)
            append(each);
        text_ += ')';
    }

    static constexpr std::size_t text_bytes_max = 4096;

    const plan& plan_;
    std::size_t input_;
    std::string text_;
    bool is_known_ = true;
};

// Changes whenever a window or an event has closed.
std::int64_t closing_mark(const view_state& state) {
    const auto& windows = state.ledger.windows;
    const bool has_one_window = windows.moving.empty() && windows.fixed.size() == 1;
    return has_one_window ? state.ledger.open_us : state.context.closed_us;
}

bool has_other_expression(const view_state& state, std::size_t input) {
    const auto& before = state.inputs[input].time_text;
    const auto now = time_text_writer(*state.context.running, input).text();
    return !before.empty() && !now.empty() && before != now;
}

bool has_other_times(const view_state& state, const partition_state& of) {
    if (of.time_us == data::no_time) return false;  // its events have expired
    if (of.times.count == of.former_times.count) return of.times.sum != of.former_times.sum;
    // An earlier release has stored no digest, and no expression either.
    if (of.times.count < of.former_times.count && has_other_expression(state, of.input))
        return true;
    const auto& before = state.inputs[of.input].time_columns;
    const auto now = time_columns_of(*state.context.running, of.input);
    return of.time_us != of.former_time_us ||
           (!before.empty() && !std::ranges::is_permutation(before, now));
}

void compare_partition(view_state& state, const partition_state& partition) {
    auto& input = state.inputs[partition.input];
    const auto text = time_text_writer(*state.context.running, partition.input).text();
    if (!text.empty() && text == input.time_text) return;
    // The rebuild has replaced the open windows, and no other one has the moved times.
    if (!text.empty() && text == input.unmoved_time_text &&
        closing_mark(state) == input.unmoved_closing_us) {
        input.has_moved_times = false;
    } else if (!input.has_moved_times && input.has_closed_event &&
               has_other_times(state, partition)) {
        input.has_moved_times = true;
        input.unmoved_time_text = input.time_text;
        input.unmoved_closing_us = closing_mark(state);
    }
}

}  // namespace

void note_time_expressions(view_state& state) {
    for (std::size_t index = 0; index < state.inputs.size(); ++index) {
        auto& input = state.inputs[index];
        const auto columns = time_columns_of(*state.context.running, index);
        const auto text = time_text_writer(*state.context.running, index).text();
        if (std::exchange(input.time_columns, columns) != columns) state.is_described = false;
        if (std::exchange(input.time_text, text) != text) state.is_described = false;
    }
}

std::optional<data::change_loss> moved_times_loss(const view_state& state, std::size_t input) {
    const auto now = time_columns_of(*state.context.running, input);
    const auto& before = state.inputs[input].time_columns;
    const auto dropped =
        std::ranges::find_if(before, [&](const auto& each) { return !has_name(now, each); });
    const bool is_unverifiable = state.has_expired(input) && has_other_expression(state, input);
    if (now.empty() || (dropped == before.end() && !is_unverifiable)) return {};
    const auto change = dropped == before.end()
                            ? "take their time from another expression"
                            : fmt::format("no longer take their time from \"{}\"", *dropped);
    return data::change_loss{
        fmt::format("the events of \"{}\" {}; those that move to or from a closed window are left "
                    "out or counted twice",
                    state.topics[input], change),
        fmt::format("afterwards run {}, which computes all windows again",
                    state.definition.reset_command())};
}

void keep_former_times(view_state& state, std::size_t input) {
    if (!state.context.running->inputs[input].is_timed) return;
    for (auto& each : state.progress.partitions) {
        // The replay ends at the published offset, and the time is known only for the next one.
        const bool is_comparable = each.input == input && each.next_offset == each.published_offset;
        if (!is_comparable || each.former_time_us != data::no_time) continue;
        each.former_time_us = each.time_us;
        each.former_times = each.times;
        // The replay finds only the events that move into a closed window, not those that leave
        // one.
        const auto first_us = each.marks.time_below(each.first_offset + 1).value_or(data::no_time);
        const auto open_us = state.ledger.open_us;
        state.inputs[input].has_closed_event |=
            first_us != data::no_time && open_us != INT64_MAX && first_us < open_us;
    }
}

void note_replayed_event(view_state& state, const dataflow& flow, std::size_t input) {
    const auto& context = state.context;
    const auto& event = context.event;
    if (state.inputs[input].has_closed_event || event.time_us == data::no_time) return;
    const auto closed_us = context.reopened.empty() ? context.closed_us : context.reopened_us;
    if (event.late_time_us == data::no_time && flow.closing_time(event.time_us) > closed_us) return;
    state.inputs[input].has_closed_event = true;
    state.is_described = false;
}

void compare_times(view_state& state) {
    for (auto& each : state.progress.partitions) {
        if (each.former_time_us == data::no_time) continue;
        compare_partition(state, each);
        each.former_time_us = data::no_time;
        state.is_described = false;
    }
    for (auto& each : state.inputs)
        each.has_closed_event = false;
}

std::string moved_times_problem(const view_state& state, std::size_t input) {
    if (!state.inputs[input].has_moved_times || state.definition.accepts_gaps()) return {};
    return fmt::format(
        "an edit {} changed the times of the events of \"{}\", so those that have moved to or "
        "from a closed window are left out or counted twice; run {} to compute the windows again, "
        "or set on_gap = \"accept\"",
        state.has_expired(input) ? "may have" : "has", state.topics[input],
        state.definition.reset_command());
}

}  // namespace weir::transforms::views
