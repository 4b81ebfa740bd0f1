#include "transforms/views/plan_choice.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "transforms/views/counted_changes.hpp"
#include "transforms/views/operators/row_errors.hpp"
#include "transforms/views/operators/spellings.hpp"
#include "transforms/views/plan/planner.hpp"

namespace weir::transforms::views {
namespace {

std::vector<input_shape> shapes_of(const view_state& state) {
    std::vector<input_shape> out;
    out.reserve(state.inputs.size());
    for (const auto& each : state.inputs)
        out.push_back(each.tracker.shape);
    return out;
}

bool has_irreplaceable_events(const view_state& state, const plan& of) {
    for (std::size_t index = 0; index < state.inputs.size(); ++index) {
        const auto& input = state.inputs[index];
        const auto& use = of.inputs[index];
        if (!input.is_stream || !input.has_rows || !use.feeds_state) continue;
        if (use.stores_lookups || input.has_former_events || state.has_expired(index)) return true;
    }
    return false;
}

}  // namespace

std::string layout_of(const view_state& state, const plan& of) {
    auto out = layout_text(of);
    for (const auto& each : of.results) {
        out += each.key_prefix;
        const bool stores_values = each.key_may_repeat && each.kind != data::result_kind::stream;
        if (each.key_marks_json_null ||
            (stores_values && each.projection && each.projection->marks_json_null()))
            out += "json null;";
    }
    for (std::size_t index = 0; index < of.inputs.size(); ++index) {
        for (const auto& each : of.inputs[index].columns) {
            const auto& history = state.inputs[index].tracker.history;
            for (const auto& name : history.names_of(each.name))
                out += name + ",";
            if (const auto* value = history.default_of(each.name))
                out += fmt::format("{}={};", each.name, *value);
        }
    }
    return out;
}

name_list defaults_of(const view_state& state, const plan& of) {
    name_list out;
    for (std::size_t index = 0; index < of.inputs.size(); ++index) {
        for (const auto& each : of.inputs[index].columns) {
            if (const auto* value = state.inputs[index].tracker.history.default_of(each.name))
                out.insert(out.end(), {each.name, *value});
        }
    }
    return out;
}

// Some SQL needs a stream, such as a session over a table that only gets inserts.
void prefer_table(const view_definition& definition, view_state& state, std::size_t input,
                  const input_record& first) {
    auto& of = state.inputs[input];
    if (of.is_log || of.tracker.is_keyless || of.tracker.shape.kind != input_kind::stream) return;
    std::string_view reason = "its key may not identify a row";
    if (has_row_keys(of)) {
        auto tried = shapes_of(state);
        const auto as_stream = make_plan(definition.statements, definition.options, tried);
        // A table needs all its records.
        const auto starts_late = [&](const partition_state& each) {
            if (each.input != input) return false;
            return each.start_offset > 0 ||
                   (each.gap_offset >= 0 && !(*as_stream)->inputs[input].needs_history);
        };
        const bool is_partial =
            as_stream && std::ranges::any_of(state.progress.partitions, starts_late);
        tried[input] = of.tracker.as_table(first);
        of.needs_stream = is_partial || (as_stream && !make_plan(definition.statements,
                                                                 definition.options, tried));
        if (!of.needs_stream) {
            of.tracker.shape = std::move(tried[input]);
            return;
        }
        reason = is_partial ? "its first records are not read" : "the SQL needs a stream";
    }
    state.warn(fmt::format(
        "\"{}\" holds a captured table, but {}, so each update counts as another row and deletes "
        "are ignored",
        state.topics[input], reason));
}

// The state of release 96351ac keeps its plan if a rebuild would lose or alter results.
result<std::unique_ptr<plan>> choose_plan(const view_definition& definition,
                                          const view_state& state, const plan* running) {
    auto out = make_plan(definition.statements, definition.options, shapes_of(state));
    if (state.built_layout.empty() || state.built_statements != definition.statements_text)
        return out;
    if (out &&
        (state.built_layout == layout_of(state, **out) || !has_irreplaceable_events(state, **out)))
        return out;
    auto options = definition.options;
    options.keeps_released_plan = true;
    auto early = make_plan(definition.statements, options, shapes_of(state));
    const bool is_running = running != nullptr && running->options.keeps_released_plan;
    if (early && (is_running || state.built_layout == layout_of(state, **early))) return early;
    return out;
}

// Only a view of tables can be built again from what it has stored.
bool is_blocked_by_early_errors(view_state& state) {
    if (state.context.running->options.definition.is_tolerant) return false;
    row_errors errors(state.context);
    return std::ranges::none_of(state.inputs, &view_input::is_stream) && errors.first() &&
           !errors.may_defer();
}

// Release 96351ac has not counted the spellings of a group, and has stored no options.
bool lacks_spellings(const view_state& state) {
    if (!state.ledger.options.empty() || std::ranges::any_of(state.inputs, &view_input::is_stream))
        return false;
    const auto& running = *state.context.running;
    const auto is_spelled = [&](slot each) { return has_spellings(running.places[each].type.is); };
    const auto sums_spelled = [&](const aggregate_plan& each) {
        return each.call.is_distinct && each.method == aggregate_method::sum &&
               std::ranges::any_of(each.arguments, is_spelled);
    };
    return std::ranges::any_of(running.nodes, [&](const plan_node& each) {
        return each.kind == plan_kind::aggregate &&
               (std::ranges::any_of(each.group, is_spelled) ||
                std::ranges::any_of(each.aggregates, sums_spelled));
    });
}

}  // namespace weir::transforms::views
