// groups: GROUP BY and DISTINCT. It gathers the changes of a group in memory, so that a group is
// stored and passed on once in a step, however many of its rows change. Pure.
#pragma once

#include "transforms/views/operators/row_operator.hpp"

namespace weir::transforms::views {

operator_pointer make_groups(const operator_setup& setup);

}  // namespace weir::transforms::views
