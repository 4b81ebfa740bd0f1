// component: the figures of one component as JSON. Pure.
#pragma once

#include "cli/console/pipeline/reading.hpp"

namespace weir::cli::console {

json component_summary(const component_reading& component, std::string_view status);
// Adds its tasks, its snapshot and its state.
void add_component_details(const component_reading& component, json& into);

}  // namespace weir::cli::console
