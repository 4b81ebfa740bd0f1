// forecast: predicts what a change does to one component. It reads the cluster and asks the
// connector's server, but changes nothing. Any thread of any node may call it; it blocks.
#pragma once

#include "connect/herder/changes/outline.hpp"

namespace weir::connect::changes {

// The outline, with all that depends on stored state.
component_plan forecast(const component_edit& edit);

}  // namespace weir::connect::changes
