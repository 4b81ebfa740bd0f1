// result_key: finds the selected columns that are the key of a statement's records. Pure.
#pragma once

#include "transforms/views/plan/select_planning.hpp"

namespace weir::transforms::views {

// `into` has its kind and its projection.
result<void> choose_result_key(plan& in, planned_select& rows, result_plan& into, int at);

}  // namespace weir::transforms::views
