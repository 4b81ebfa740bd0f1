#include "transforms/views/plan/needs.hpp"

#include <algorithm>
#include <ranges>

namespace weir::transforms::views {
namespace {

// What the nodes above do with a row.
struct row_fate {
    bool is_timed = false;
    bool is_looked_up = false;
    bool is_stored = false;
    bool is_kept = false;  // for ever
    bool stores_lookup = false;
};

void add_window_end(slots& to, const relation& of) {
    if (of.window) add_slots(to, {of.window->end});
}

void add_result_reads(slots& to, const plan& in, const plan_node& node) {
    const auto& output = *node.output;
    if (node.kind == plan_kind::output && !in.options.is_query)
        return add_slots(to, {node.encoded.key, node.encoded.value, node.encoded.timestamp,
                              output.window_order});
    add_slots(to, output.columns);
    add_slots(to, {output.record_key});
    for (const auto& each : output.key_columns)
        add_slots(to, {each.place});
}

bool can_fail(const plan_node& node) {
    const auto is_computed = [](const assignment& each) {
        return each.value.kind != sql::expression_kind::column && !each.value.is_constant();
    };
    return !node.conditions.empty() || std::ranges::any_of(node.assignments, is_computed) ||
           node.kind == plan_kind::expand || node.kind == plan_kind::window ||
           node.kind == plan_kind::encode || node.kind == plan_kind::scan ||
           node.kind == plan_kind::session || node.kind == plan_kind::over;
}

// All slots that the node reads or passes on. Drops the values that nothing needs.
slots used_by(const plan& in, plan_node& node) {
    auto out = node.needed;
    for (const auto& each : std::views::reverse(node.assignments)) {
        if (contains(out, each.into)) add_slots(out, slots_read(each.value));
    }
    std::erase_if(node.assignments, [&](const auto& each) { return !contains(out, each.into); });
    std::erase_if(node.aggregates, [&](const auto& each) { return !contains(out, each.into); });
    add_slots(out, slots_read(node));
    if (node.kind == plan_kind::rank || node.kind == plan_kind::over) {
        for (const auto& each : node.input().ties)
            add_slots(out, {each.by});
    }
    if (node.kind == plan_kind::row_key) add_window_end(out, node.input());
    if (node.output != nullptr) add_result_reads(out, in, node);
    if (can_fail(node)) {
        add_slots(out, error_key(node.failing_rows()));
        add_window_end(out, node.failing_rows());
    }
    return out;
}

void use_input(plan& in, plan_node& node, const slots& used, row_fate fate) {
    auto& input = in.inputs[node.scan.input];
    std::erase_if(node.scan.columns, [&](const auto& each) { return !contains(used, each.place); });
    for (const auto& each : node.scan.columns) {
        auto& columns = input.columns;
        const auto index = static_cast<std::uint32_t>(
            std::ranges::find(columns, each.name, &input_column::name) - columns.begin());
        if (index == columns.size())
            columns.push_back({each.name, in.places[each.place].type, each.at});
        for (const auto& [column, path, at] : in.state.row.foreign_reads()) {
            if (column == each.place) input.members.push_back({index, path, at});
        }
    }
    input.is_timed |= fate.is_timed;
    input.is_looked_up &= fate.is_looked_up;
    input.feeds_state |= fate.is_stored;
    input.stores_lookups |= fate.stores_lookup;
    input.needs_history |= fate.is_kept || !input.is_stream;
}

row_fate fate_below(const plan_node& node, std::size_t side, row_fate fate) {
    fate.is_timed |= node.kind == plan_kind::event_time;
    if (node.kind == plan_kind::output)
        fate.is_stored = node.output->kind != data::result_kind::stream;
    const bool is_join = node.kind == plan_kind::join;
    fate.stores_lookup |= is_join && !node.stores(side) && fate.is_stored;
    if (!node.stores(side)) return fate;
    const bool expires = node.inputs[side]->yields.window || node.kind == plan_kind::session ||
                         (is_join && node.join.method == join_method::interval);
    return {
        .is_timed = fate.is_timed && node.kind == plan_kind::first_event,
        .is_looked_up = fate.is_looked_up || (is_join && node.join.method == join_method::lookup),
        .is_stored = true,
        .is_kept = fate.is_kept || !expires,
        .stores_lookup = fate.stores_lookup};
}

result<void> pass_needs_down(plan& in, plan_node& node, row_fate fate) {
    std::ranges::sort(node.needed);
    node.is_looked_up = fate.is_looked_up;
    auto used = used_by(in, node);
    std::ranges::sort(used);
    if (node.kind == plan_kind::parameters) return {};
    for (const auto each : used) {
        if (!contains(node.needed, each) && !in.provides(node, each))
            return refuse(node.at, "this correlated subquery is not supported; write a join");
    }
    if (node.kind == plan_kind::scan) use_input(in, node, used, fate);
    for (std::size_t side = 0; side < node.inputs.size(); ++side) {
        auto& input = *node.inputs[side];
        std::ranges::copy_if(used, std::back_inserter(input.needed), [&](slot each) {
            return node.kind == plan_kind::union_all || in.provides(input, each);
        });
        if (node.kind == plan_kind::join) {
            node.join.stored[side] = input.needed;
            add_slots(input.needed, node.join.keys[side]);
            add_slots(input.needed, {node.join.times[side]});
        }
        if (node.stores(side) || node.kind == plan_kind::output)
            add_window_end(input.needed, input.yields);
        if (auto done = pass_needs_down(in, input, fate_below(node, side, fate)); !done)
            return done;
    }
    return {};
}

}  // namespace

// An event is named by its record.
slots error_key(const relation& of) {
    return of.is_event || of.keys.empty() ? slots() : of.keys.front();
}

result<void> derive_needs(plan& in) {
    for (auto* each : in.roots) {
        if (auto done = pass_needs_down(in, *each, {}); !done) return done;
    }
    return {};
}

}  // namespace weir::transforms::views
