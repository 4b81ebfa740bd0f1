// source_run: runs a source until it is asked to end or fails.
#pragma once

#include "connect/worker/task/task_setup.hpp"

namespace weir::connect::worker {

run_end run_source(const task_setup& task);

}  // namespace weir::connect::worker
