// job_routes: the handlers of /jobs.
#pragma once

#include "cli/console/context.hpp"

namespace weir::cli::console {

// start_job takes the kind of job from the last segment of the path.
route_handler start_job, get_job, get_job_output, cancel_job;

}  // namespace weir::cli::console
