#include "transforms/views/plan/conditions.hpp"

#include <algorithm>

namespace weir::transforms::views {
namespace {

// Takes the limit of a condition such as n <= 3. True if the limit replaces the condition.
bool limit_rank(rank_plan& rank, const expression& condition) {
    const auto sign = comparison_of(condition);
    for (std::size_t side = 0; side < 2 && !sign.empty(); ++side) {
        const auto& own = condition.arguments[side];
        const auto& bound = condition.arguments[1 - side];
        if (own.kind != sql::expression_kind::column || own.index != rank.into) continue;
        if (!bound.is_constant() || bound.constant.is_null) continue;
        if (sign.front() == (side == 0 ? '>' : '<')) continue;
        const auto number = std::clamp<std::int64_t>(bound.constant.integer, 0, no_limit - 1);
        rank.limit = std::min(rank.limit, sign.ends_with('=') ? number : number - 1);
        return sign != "=" || number == 1;
    }
    return false;
}

// Whether filtering its first input is the same as filtering its result.
bool passes_conditions(const plan_node& of) {
    if (of.kind == plan_kind::join) return of.join.kind != join_kind::full;
    if (of.kind == plan_kind::session) return !of.window.is_sealed;
    return of.kind == plan_kind::compute || of.kind == plan_kind::expand ||
           of.kind == plan_kind::window || of.kind == plan_kind::share ||
           of.kind == plan_kind::clock;
}

}  // namespace

void add_condition(plan& in, plan_node*& place, expression condition) {
    if (condition.kind == sql::expression_kind::logic_and) {
        for (auto& each : condition.arguments)
            add_condition(in, place, std::move(each));
        return;
    }
    if (condition.is_constant() && condition.constant.is_true()) return;
    auto& node = place->kind == plan_kind::filter ? *place->inputs.front() : *place;
    if (node.kind == plan_kind::join && node.join.kind == join_kind::inner)
        return add_join_condition(in, node, std::move(condition));
    if (passes_conditions(node) && in.provides(*node.inputs.front(), condition))
        return add_condition(in, node.inputs.front(), std::move(condition));
    if (node.kind == plan_kind::rank && limit_rank(node.rank, condition)) return;
    if (place->kind != plan_kind::filter) in.add_above(place, plan_kind::filter, condition.at);
    place->conditions.push_back(std::move(condition));
}

void add_join_condition(plan& in, plan_node& join, expression condition) {
    if (condition.kind == sql::expression_kind::logic_and) {
        for (auto& each : condition.arguments)
            add_join_condition(in, join, std::move(each));
        return;
    }
    const auto kind = join.join.kind;
    const bool drops_left = kind == join_kind::inner || kind == join_kind::semi;
    if (drops_left && in.provides(*join.inputs[0], condition))
        return add_condition(in, join.inputs[0], std::move(condition));
    if (kind != join_kind::full && in.provides(*join.inputs[1], condition))
        return add_condition(in, join.inputs[1], std::move(condition));
    join.conditions.push_back(std::move(condition));
}

}  // namespace weir::transforms::views
