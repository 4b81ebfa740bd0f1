// transform_run: runs a transform until it is asked to end or fails.
#pragma once

#include "connect/worker/task/task_setup.hpp"

namespace weir::connect::worker {

using stateful_runner = run_end (*)(const task_setup&, std::unique_ptr<data::stream_transform>);

// Passes a transform whose SQL has state to `run_stateful`.
run_end run_transform(const task_setup& task, stateful_runner run_stateful);

}  // namespace weir::connect::worker
