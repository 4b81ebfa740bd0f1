// join_order: gives each inner join an equality, where the written order would make a cross join.
// Joins that all have one stay as they are written, and so does their state. Pure.
#pragma once

#include "transforms/views/plan/plan.hpp"

namespace weir::transforms::views {

// Before derive_relation().
void order_joins(plan& in, plan_node*& place);
// Whether no cross join would remain among the joins that lead to this node.
bool can_order_joins(const plan& in, plan_node& node);

}  // namespace weir::transforms::views
