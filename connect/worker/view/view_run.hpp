// view_run: runs a stateful transform until it is asked to end or fails.
#pragma once

#include "connect/worker/task/task_setup.hpp"

namespace weir::connect::worker {

run_end run_view(const task_setup& setup, std::unique_ptr<data::stream_transform> transform);

}  // namespace weir::connect::worker
