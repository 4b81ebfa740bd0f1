#include "transforms/views/explanation.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/lists.hpp"

namespace weir::transforms::views {
namespace {

class explanation {
  public:
    explanation(const view_state& state, const dataflow& flow)
        : state_(state), all_(*state.context.running), flow_(flow) {}

    void add(const plan_node& node, int depth) {
        const bool is_shown = node.kind != plan_kind::compute && node.kind != plan_kind::encode &&
                              node.kind != plan_kind::event_time &&
                              (node.kind != plan_kind::filter || !node.conditions.empty());
        if (is_shown) {
            const auto space = space_of(node);
            lines.push_back({depth, name_of(node, space), keys_of(node), space});
        }
        for (const auto* each : node.inputs)
            add(*each, depth + (is_shown ? 1 : 0));
    }

    std::vector<data::operator_description> lines;

  private:
    // Scans of one table share its rows, so only the first has them.
    std::optional<std::uint16_t> space_of(const plan_node& node) const {
        if (node.kind == plan_kind::output) {
            const auto& tables = state_.results.tables();
            const auto found = std::ranges::find(tables, node.output->topic, &result_table::topic);
            return found == tables.end() ? std::nullopt : std::optional(found->space);
        }
        if (node.kind != plan_kind::scan) return flow_.space_of(node);
        const std::optional space = state_.inputs[node.scan.input].space;
        const bool is_first =
            std::ranges::count(lines, space, &data::operator_description::space) == 0;
        return is_first && !node.yields.is_stream ? space : std::nullopt;
    }

    std::string name_of(const plan_node& node, std::optional<std::uint16_t> space) const {
        constexpr std::string_view joins[] = {"inner", "left", "full", "semi", "anti", "mark"};
        constexpr std::pair<plan_kind, std::string_view> names[] = {
            {plan_kind::one_row, "one row"},
            {plan_kind::filter, "filter"},
            {plan_kind::expand, "function"},
            {plan_kind::window, "window"},
            {plan_kind::union_all, "union"},
            {plan_kind::output, "output"},
            {plan_kind::share, "share"},
            {plan_kind::parameters, "shared rows"},
            {plan_kind::grouping, "grouping sets"},
            {plan_kind::repeat, "repeat"},
            {plan_kind::row_key, "row key"}};
        if (node.kind == plan_kind::scan)
            return (node.yields.is_stream ? "stream " : "table ") +
                   all_.inputs[node.scan.input].shape.topic;
        if (node.kind == plan_kind::join)
            return fmt::format("{} ({})", flow_.space_name(*space),
                               joins[std::to_underlying(node.join.kind)]);
        if (node.stores(1)) return std::string(flow_.space_name(*space));
        return std::string(
            std::ranges::find(names, node.kind, [](auto each) { return each.first; })->second);
    }

    std::string slot_name(slot place) const {
        const auto& [type, name, origin] = all_.places[place];
        if (!name.empty()) return name;
        if (origin->kind == plan_kind::share)
            return base::join(origin->group, " and ",
                              [this](slot each) { return all_.places[each].name; });
        const auto computed = std::ranges::find(origin->assignments, place, &assignment::into);
        if (computed == origin->assignments.end()) return "an expression";
        const auto& plain = without_casts(computed->value);
        if (plain.kind == sql::expression_kind::column) return slot_name(plain.index);
        const auto reads = slots_read(plain);
        // One level only, because a chain of expressions could double the text at each.
        const auto known = [this](slot each) {
            return all_.places[each].name.empty() ? "..." : all_.places[each].name;
        };
        return reads.empty() ? "a constant" : "f(" + base::join(reads, ", ", known) + ")";
    }

    std::string names_of(const slots& list) const {
        return base::join(list, ", ", [this](slot each) { return slot_name(each); });
    }

    std::string keys_of(const plan_node& node) const {
        if (node.kind == plan_kind::scan)
            return node.yields.is_stream ? "" : names_of(node.yields.keys.front());
        if (node.kind == plan_kind::output) {
            const auto& output = *node.output;
            if (output.record_key != no_slot || output.projection->key_part() != nullptr)
                return "_key";
            return base::join(output.key_columns, ", ", [](const auto& each) { return each.name; });
        }
        if (node.kind != plan_kind::join)
            return node.kind == plan_kind::repeat ? "" : names_of(node.group);
        std::vector<std::string> pairs;
        pairs.reserve(node.join.keys[0].size());
        for (std::size_t index = 0; index < node.join.keys[0].size(); ++index)
            pairs.push_back(slot_name(node.join.keys[0][index]) + " = " +
                            slot_name(node.join.keys[1][index]));
        return pairs.empty() ? "none: every row meets every other" : base::join(pairs, ", ");
    }

    const view_state& state_;
    const plan& all_;
    const dataflow& flow_;
};

}  // namespace

std::vector<data::operator_description> explain(const view_state& state, const dataflow& flow) {
    explanation out(state, flow);
    for (const auto* each : state.context.running->roots)
        out.add(*each, 0);
    return std::move(out.lines);
}

}  // namespace weir::transforms::views
