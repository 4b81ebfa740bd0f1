// first_event: removes the duplicates of a stream before a final window. Pure.
#pragma once

#include "transforms/views/operators/row_operator.hpp"

namespace weir::transforms::views {

operator_pointer make_first_event(const operator_setup& setup);

}  // namespace weir::transforms::views
