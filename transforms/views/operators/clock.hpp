// clock: compares a value of each row with a limit that moves with the clock. Pure.
#pragma once

#include "transforms/views/operators/row_operator.hpp"

namespace weir::transforms::views {

operator_pointer make_clock(const operator_setup& setup);

}  // namespace weir::transforms::views
