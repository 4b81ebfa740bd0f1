#include "transforms/views/plan/set_planning.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "transforms/sql/functions/resolution.hpp"
#include "transforms/views/plan/correlation.hpp"
#include "transforms/views/plan/group_planner.hpp"

namespace weir::transforms::views {
namespace {

result<planned_select> plan_side(select_tree& tree, const sql::select_statement& select,
                                 planned_select& into) {
    select_tree side(tree.all, &tree.names, tree.names.level);
    auto out = plan_select(tree.all, select, &tree.names);
    if (!out) return out;
    if (auto started = start_with(side, *out, select.at); !started)
        return std::unexpected(started.error());
    out->root = &tree.all.add_above(side.root, plan_kind::compute, select.at);
    out->columns.resize(out->values.size());
    into.outer.push_back(side.outer);
    return out;
}

// Counts each row on both sides. The two counts say how often the result has it.
result<void> compare_sides(select_tree& tree, const sql::select_statement& select,
                           std::span<const sql::table_column> columns) {
    auto& all = tree.all;
    auto& united = *tree.root;
    const int at = united.at;
    auto& node = all.add_above(tree.root, plan_kind::aggregate, at);
    node.clause = united.clause;
    for (const auto& each : columns) {
        tree.names.note_call("=", {&each.value, 1});
        node.group.push_back(each.value.index);
    }
    const auto truth = [&](bool value) {
        return sql::constant_expression(sql::boolean_type, at, sql::boolean_datum(value));
    };
    const auto call = [&](std::string_view name, std::vector<expression> arguments) {
        return *tree.plain.bind_call_of(name, at, std::move(arguments), name.size() == 1);
    };
    const auto number = [&](std::int64_t value) {
        return sql::constant_expression({sql::type_id::int8}, at, sql::integer_datum(value));
    };
    std::vector<expression> counts;
    for (const bool is_left : {true, false}) {
        const auto count = all.read(add_aggregate(all, node, "count", {}), at);
        node.aggregates.back().filter =
            unite(tree, united, {truth(is_left), truth(!is_left)})->index;
        counts.push_back(select.is_distinct ? call("(least)", {count, number(1)}) : count);
    }
    const bool intersects = select.combination == sql::set_operator::intersect;
    auto copies = call(intersects ? "(least)" : "-", std::move(counts));
    if (select.is_distinct) return tree.add_condition(call(">", {copies, number(0)}));
    const auto place = all.compute(tree.root, std::move(copies));
    all.add_above(tree.root, plan_kind::repeat, at).group = {place};
    return {};
}

}  // namespace

result<expression> unite(select_tree& tree, plan_node& node, std::array<expression, 2> values) {
    const sql::type types[] = {values[0].type, values[1].type};
    const bool is_open = values[0].has_open_type() || values[1].has_open_type();
    const auto common = sql::common_type(types);
    if (!common)
        return sql::refuse_types(
            {values[1].at, fmt::format("{} types {} and {} cannot be matched", node.clause,
                                       sql::name_of(types[0]), sql::name_of(types[1]))},
            is_open);
    // Postgres gives both sides the type of the first.
    if (types[0].id == sql::type_id::character) tree.names.note_call("=", values);
    auto out = tree.all.read(tree.all.add_slot(*common, "", node), values[0].at);
    out.is_type_guessed = is_open;
    for (std::size_t side = 0; side < 2; ++side) {
        auto value =
            tree.plain.coerce(std::move(values[side]), *common, sql::cast_context::implicit);
        if (!value) return value;
        node.inputs[side]->assignments.push_back({out.index, std::move(*value)});
    }
    return out;
}

result<std::vector<sql::table_column>> plan_set_operation(select_tree& tree,
                                                          const sql::select_statement& select,
                                                          planned_select& into) {
    auto& node = tree.all.add_leaf(plan_kind::union_all, select.branches.back()->at);
    node.clause = sql::keyword_of(select.combination);
    std::vector<planned_select> sides;
    for (const auto& each : select.branches) {
        auto side = plan_side(tree, *each, into);
        if (!side) return std::unexpected(side.error());
        node.inputs.push_back(side->root);
        sides.push_back(std::move(*side));
    }
    if (!std::ranges::all_of(into.outer, &outer_values::is_empty)) into.united = &node;
    constexpr auto kind = &sql::table_column::kind;
    if (!std::ranges::equal(sides[0].columns, sides[1].columns, {}, kind, kind)) {
        const auto stars = std::ranges::count(sides[0].columns, sql::column_kind::members, kind) +
                           std::ranges::count(sides[1].columns, sql::column_kind::members, kind);
        return sql::refuse_types(
            {node.at,
             fmt::format("each {} query must have the same number of columns", node.clause)},
            stars > 0);
    }
    auto out = std::move(sides[0].columns);
    for (std::size_t index = 0; index < out.size(); ++index) {
        auto value = unite(tree, node, {sides[0].values[index], sides[1].values[index]});
        if (!value) return std::unexpected(value.error());
        out[index].value = std::move(*value);
        out[index].source = nullptr;
    }
    tree.root = &node;
    if (select.combination == sql::set_operator::unite) return out;
    if (out.empty()) return refuse(node.at, fmt::format("{} needs a column", node.clause));
    if (auto compared = compare_sides(tree, select, out); !compared)
        return std::unexpected(compared.error());
    return out;
}

}  // namespace weir::transforms::views
