// over: window functions that share a partition, an order and a frame. Pure.
#pragma once

#include "transforms/views/operators/row_operator.hpp"

namespace weir::transforms::views {

operator_pointer make_over(const operator_setup& setup);

}  // namespace weir::transforms::views
