// handlers: GET /pipeline and GET /pipeline/components/NAME.
#pragma once

#include "cli/console/context.hpp"

namespace weir::cli::console {

route_handler get_pipeline, get_pipeline_component;

}  // namespace weir::cli::console
