// plan_text: the answer of POST /plan as text for a terminal. Pure.
#pragma once

#include <string>

#include "base/json/value.hpp"

namespace weir::cli::verbs {

// A line for each component, with its changes and effects below it; then errors and warnings.
std::string plan_text(const base::json::value& plan);
// "2 restarted, 1 removed, 4 kept", or why a reload would be refused.
std::string plan_summary(const base::json::value& plan);

}  // namespace weir::cli::verbs
