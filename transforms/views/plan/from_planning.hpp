// from_planning: the items of FROM as scans, joins, functions and windows. Pure.
#pragma once

#include "transforms/views/plan/select_tree.hpp"

namespace weir::transforms::views {

// Joins them in the written order.
result<void> plan_from(select_tree& tree, std::span<const sql::select_origin> from);
// Runs a function, or a subquery without a topic, for each row of the root.
// `arguments` binds those of the function, if it is given.
result<sql::from_table> plan_expansion(select_tree& tree, sql::select_origin origin,
                                       sql::binder* arguments = nullptr);

}  // namespace weir::transforms::views
