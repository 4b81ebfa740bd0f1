// row_key: makes a key for the rows of a result that has none. ../FORMAT.md specifies it. Pure.
#pragma once

#include "transforms/views/operators/row_operator.hpp"

namespace weir::transforms::views {

operator_pointer make_row_key(const operator_setup& setup);

}  // namespace weir::transforms::views
