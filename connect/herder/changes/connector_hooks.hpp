// connector_hooks: calls the hooks plan and reset of a source or sink. The calls block.
#pragma once

#include "connect/herder/changes/forecast.hpp"

namespace weir::connect::changes {

bool has_plan_hook(const offsets::target& of);

// Both do nothing if the connector lacks the hook.
offsets::result<std::vector<effect>> call_plan(const component_edit& edit);
offsets::result<void> call_reset(const offsets::target& of);

}  // namespace weir::connect::changes
