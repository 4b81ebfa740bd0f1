// subquery_planning: conditions, and the subqueries in expressions, which become joins. Pure.
#pragma once

#include "transforms/views/plan/select_planning.hpp"
#include "transforms/views/plan/select_tree.hpp"

namespace weir::transforms::views {

// Notes an equality whose sides are not known before the inputs have records.
void note_equality(plan& in, const sql::syntax_node& condition);
// Filters the root. `what` names the clause in messages.
result<void> plan_condition(select_tree& tree, const sql::syntax_node& condition, sql::binder& with,
                            std::string_view what);
// Joins a subquery that has one row at most. Returns `value`, or null where it has no row.
result<expression> join_value(select_tree& tree, planned_select& inner, expression value, int at);
// (SELECT ...), ARRAY(SELECT ...) and EXISTS (SELECT ...).
result<expression> plan_scalar_subquery(select_tree& tree, const sql::syntax_node& of);

}  // namespace weir::transforms::views
