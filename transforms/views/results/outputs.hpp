// outputs: the operators at the top of a statement. Pure.
#pragma once

#include "transforms/views/operators/row_operator.hpp"
#include "transforms/views/results/result_topics.hpp"
#include "transforms/views/view_transform.hpp"

namespace weir::transforms::views {

// Computes the key, the value and the time of a row's record.
operator_pointer make_encode(const operator_setup& setup);
operator_pointer make_record_output(const operator_setup& setup, result_topics& to);
operator_pointer make_query_output(const operator_setup& setup, const query_output& to);

}  // namespace weir::transforms::views
