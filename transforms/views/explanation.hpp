// explanation: a plan as the lines of `weir sql --explain`. Pure.
#pragma once

#include "transforms/views/dataflow.hpp"
#include "transforms/views/view_state.hpp"

namespace weir::transforms::views {

std::vector<data::operator_description> explain(const view_state& state, const dataflow& flow);

}  // namespace weir::transforms::views
