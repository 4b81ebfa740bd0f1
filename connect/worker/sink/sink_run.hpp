// sink_run: runs a sink until it is asked to end or fails.
#pragma once

#include "connect/worker/task/task_setup.hpp"

namespace weir::connect::worker {

run_end run_sink(const task_setup& task);

}  // namespace weir::connect::worker
