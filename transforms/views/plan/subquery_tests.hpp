// subquery_tests: EXISTS, IN, ANY and ALL over a subquery that reads a topic. Pure.
#pragma once

#include "transforms/views/plan/select_tree.hpp"

namespace weir::transforms::views {

// EXISTS or ANY as a condition of the root, where null is as good as false.
result<void> plan_semi_join(select_tree& tree, const sql::syntax_node& of, join_kind kind,
                            sql::binder& with);
// As values.
result<expression> plan_exists(select_tree& tree, const sql::syntax_node& of);
result<expression> plan_quantified(select_tree& tree, const sql::syntax_node& of,
                                   sql::binder& with);

}  // namespace weir::transforms::views
