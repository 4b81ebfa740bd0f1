#include "transforms/views/plan/outer_values.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace weir::transforms::views {

bool replace_slots(expression& value, const std::function<slot(slot)>& replacement) {
    if (value.kind == sql::expression_kind::column) value.index = replacement(value.index);
    const auto stays = [&](slot each) { return replacement(each) == each; };
    if (value.derived && !std::ranges::all_of(value.derived->columns, stays)) return false;
    const auto count = value.kind == sql::expression_kind::attempt ? 1 : value.arguments.size();
    return std::ranges::all_of(std::span(value.arguments).first(count),
                               [&](expression& each) { return replace_slots(each, replacement); });
}

bool outer_values::is_outer(slot wanted) const {
    const auto is_origin = [&](const plan_node& each) {
        return &each == all_->places[wanted].origin;
    };
    const auto own = all_->nodes.begin() + static_cast<std::ptrdiff_t>(first_node_);
    return std::any_of(all_->nodes.begin(), own, is_origin);
}

bool outer_values::is_parameter(slot wanted) const {
    return all_->places[wanted].origin == leaf_;
}

bool outer_values::is_read_by(const expression& value) const {
    return std::ranges::any_of(slots_read(value), [&](slot each) { return is_parameter(each); });
}

bool outer_values::is_read_by(const plan_node& node) const {
    // The parameters of a nested subquery are read by its share.
    if (node.kind == plan_kind::parameters) return false;
    return std::ranges::any_of(slots_read(node), [&](slot each) { return is_parameter(each); });
}

bool outer_values::is_read_within(const plan_node& tree) const {
    const auto is_within = [&](const plan_node* each) { return is_read_within(*each); };
    return leaf_ != nullptr && (is_read_by(tree) || std::ranges::any_of(tree.inputs, is_within));
}

plan_node& outer_values::leaf(int at) {
    if (leaf_ == nullptr) leaf_ = &all_->add_leaf(plan_kind::parameters, at);
    return *leaf_;
}

slot outer_values::parameter_for(slot outer, int at) {
    auto& node = leaf(at);
    for (const auto& each : node.assignments) {
        if (each.value.index == outer) return each.into;
    }
    const auto out = all_->assign(node, all_->read(outer, at));
    all_->places[out].name = all_->places[outer].name;
    return out;
}

bool outer_values::take(expression& value) {
    const int at = value.at;
    return replace_slots(
        value, [&](slot each) { return is_outer(each) ? parameter_for(each, at) : each; });
}

bool outer_values::give_back(expression& value) const {
    return replace_slots(value, [&](slot each) {
        if (!is_parameter(each)) return each;
        return std::ranges::find(leaf_->assignments, each, &assignment::into)->value.index;
    });
}

std::unexpected<sql::problem> refuse_correlation(int at, std::string_view where) {
    return refuse(at, fmt::format("a column of the outer query is not supported {}", where));
}

}  // namespace weir::transforms::views
