// report: a trace as JSON (docs/CONSOLE_API.md), and that JSON as text. Pure.
#pragma once

#include "cli/verbs/trace/tree.hpp"

namespace weir::cli::trace {

json report_of(const trace_request& request, const trace_result& result,
               const connect::data::record_registries& registries = {});
// Safe for a terminal. The report may come from a server.
std::string report_text(const json& report);

}  // namespace weir::cli::trace
