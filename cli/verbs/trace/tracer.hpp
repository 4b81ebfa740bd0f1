// tracer: follows the changes of one key through a pipeline. Pure except for the topic_source.
#pragma once

#include "cli/verbs/trace/tree.hpp"

namespace weir::cli::trace {

// The result points into `plan`.
trace_result follow_key(const trace_request& request, const std::vector<stage>& plan,
                        topic_source& source);

}  // namespace weir::cli::trace
