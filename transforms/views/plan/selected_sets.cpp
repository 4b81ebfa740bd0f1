#include "transforms/views/plan/selected_sets.hpp"

#include <algorithm>

#include "transforms/sql/binding/set_function.hpp"
#include "transforms/views/plan/group_planner.hpp"

namespace weir::transforms::views {
namespace {

using sql::syntax_node;
using node_test = bool (*)(const syntax_node&);

bool has_node(const syntax_node& tree, node_test matches) {
    const auto is_within = [&](const syntax_node& each) { return has_node(each, matches); };
    return matches(tree) || std::ranges::any_of(tree.arguments, is_within);
}

// A wrong reference is reported when its clause is bound.
bool has_set(const result<const syntax_node*>& referred) {
    return referred && has_node(**referred, is_set_call);
}

bool selects_node(const sql::select_statement& select, node_test matches) {
    const auto has = [&](const syntax_node& each) { return has_node(each, matches); };
    return std::ranges::any_of(select.outputs, has, &sql::select_output::value) ||
           std::ranges::any_of(select.order_by, has, &sql::select_order::by) ||
           std::ranges::any_of(select.distinct_on, has);
}

}  // namespace

bool is_set_call(const syntax_node& node) {
    return sql::set_function_of(node) != nullptr;
}

// Without ORDER BY, Postgres expands the function before DISTINCT ON.
set_place place_of_sets(const sql::select_statement& select, sql::from_scope& names) {
    using enum set_place::stage;
    // Any other order of binding would change the layout of the state.
    if (!selects_node(select, is_set_call)) return {};
    const auto is_group_key = [&](const syntax_node& each) {
        return has_set(written_key(each, select, names));
    };
    if (std::ranges::any_of(select.group_by, is_group_key)) return {after_where};
    const bool is_grouped =
        !select.group_by.empty() || select.having || sql::has_aggregates(select);
    const auto earliest = is_grouped ? after_groups : after_where;
    const auto ranks_by_set = [](const syntax_node& each) {
        return each.is_over && has_node(each, is_set_call);
    };
    if (selects_node(select, ranks_by_set)) return {earliest};
    const auto is_sort_key = [&](const syntax_node& each) {
        return has_set(sql::referred(each, select, "ORDER BY"));
    };
    const bool follows_order =
        !select.order_by.empty() && !select.is_distinct &&
        std::ranges::none_of(select.order_by, is_sort_key, &sql::select_order::by) &&
        std::ranges::none_of(select.distinct_on, is_sort_key);
    if (follows_order && !select.distinct_on.empty()) return {after_distinct_on, true};
    const bool ranks = selects_node(select, [](const syntax_node& each) { return each.is_over; });
    return {ranks ? after_ranking : earliest, follows_order};
}

}  // namespace weir::transforms::views
