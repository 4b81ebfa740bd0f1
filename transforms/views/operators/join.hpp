// join: joins of tables, lookups of events in a table, and joins of streams within an interval.
// Each change of one side meets the stored rows of the other. Pure.
#pragma once

#include "transforms/views/operators/row_operator.hpp"

namespace weir::transforms::views {

operator_pointer make_join(const operator_setup& setup);

}  // namespace weir::transforms::views
