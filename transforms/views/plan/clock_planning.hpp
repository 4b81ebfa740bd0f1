// clock_planning: comparisons of a row's value with the clock, such as t > now() - '30 days'. Pure.
#pragma once

#include "transforms/views/plan/plan.hpp"

namespace weir::transforms::views {

bool reads_now(const expression& value);
// Replaces each such comparison by the result of a clock node. It adds the node above `place`, or
// with `is_join_condition` above one of its inputs. Other uses of the clock stay.
void plan_clock_tests(plan& in, plan_node*& place, expression& value, bool is_join_condition);

}  // namespace weir::transforms::views
