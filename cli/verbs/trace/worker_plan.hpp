// worker_plan: describes the components of a running worker for a trace job. Any thread may call.
#pragma once

#include "base/json/value.hpp"
#include "connect/herder/declarations.hpp"
#include "connect/herder/views.hpp"

namespace weir::cli::trace {

// The input of read_plan(). It may contain secrets.
base::json::value plan_of(const connect::herder::member& worker,
                          const std::vector<connect::herder::connector_view>& connectors);

}  // namespace weir::cli::trace
