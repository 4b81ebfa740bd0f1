// conditions: places each condition as low in the tree as its columns allow. Pure.
#pragma once

#include "transforms/views/plan/plan.hpp"

namespace weir::transforms::views {

// Filters the rows of `place`.
void add_condition(plan& in, plan_node*& place, expression condition);
// Decides which rows of the join match.
void add_join_condition(plan& in, plan_node& join, expression condition);

}  // namespace weir::transforms::views
