// top_rows: LIMIT, DISTINCT ON and limited ranks. It stores the rows of each partition in order,
// and compares the first ones before and after a step. Of a stream it keeps only those. Pure.
#pragma once

#include "transforms/views/operators/row_operator.hpp"

namespace weir::transforms::views {

operator_pointer make_top_rows(const operator_setup& setup);

}  // namespace weir::transforms::views
