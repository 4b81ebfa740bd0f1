// task_run: one run of a task of any kind, from its takeover and hooks to the log line of its end.
#pragma once

#include "connect/worker/task/task_setup.hpp"

namespace weir::connect::worker {

class component_hooks;

// Blocks for the whole run.
run_end run_task(task_setup setup, component_hooks& hooks);

}  // namespace weir::connect::worker
