// correlation: joins a subquery to the rows of the select that it reads. Pure.
//
// In general, the subquery is computed once for its *domain*: the distinct values of the outer
// columns. The domain joins its FROM, and becomes a key of each of its groups and ranks (Neumann
// and Kemper, "Unnesting Arbitrary Queries"). If it reads those columns only in equalities, it
// needs no domain: the other side of each equality becomes that key.
#pragma once

#include "transforms/views/plan/select_planning.hpp"
#include "transforms/views/plan/select_tree.hpp"

namespace weir::transforms::views {

// Joins the rows of `inner` to those at the tree's target. Not if inner.is_correlated_total().
// `conditions` may read both.
result<plan_node*> join_subquery(select_tree& tree, planned_select& inner, join_kind kind,
                                 std::vector<expression> conditions, int at);
// For inner.is_correlated_total(): adds its columns to each row at the target, also where it has
// nothing to aggregate. Returns whether HAVING keeps the row, which is never null.
result<expression> join_total(select_tree& tree, planned_select& inner, int at);
// Makes `inner` the root of a tree that has none.
result<void> start_with(select_tree& tree, planned_select& inner, int at);

}  // namespace weir::transforms::views
