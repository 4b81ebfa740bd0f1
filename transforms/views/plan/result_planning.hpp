// result_planning: the top of a statement's tree, which turns rows into keyed records. Pure.
#pragma once

#include "transforms/views/plan/select_planning.hpp"

namespace weir::transforms::views {

// Adds the statement to the roots of the plan.
result<void> plan_result(plan& in, const sql::select_statement& statement, planned_select rows);

}  // namespace weir::transforms::views
