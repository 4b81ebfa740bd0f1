// set_planning: UNION, INTERSECT and EXCEPT. Pure.
#pragma once

#include "transforms/views/plan/select_planning.hpp"
#include "transforms/views/plan/select_tree.hpp"

namespace weir::transforms::views {

// Makes them the root of the tree, and returns their columns. It leaves the duplicates of a UNION.
// `into` learns which outer values the two sides read.
result<std::vector<sql::table_column>> plan_set_operation(select_tree& tree,
                                                          const sql::select_statement& select,
                                                          planned_select& into);

// Makes the two inputs of a union, which are compute nodes, assign the same slot.
result<expression> unite(select_tree& tree, plan_node& node, std::array<expression, 2> values);

}  // namespace weir::transforms::views
