// task_admission: decides whether a task may start a run, by what the limits of the process leave.
#pragma once

#include <optional>

#include "connect/worker/supervised_task.hpp"

namespace weir::connect::worker {

// A run that was refused is tried again after this time.
inline constexpr core::time_ms admission_retry_ms = 1000;

// Gives the task its ticket, or returns how the run ends instead. `is_first`: the component has no
// task with a lower number on this worker.
std::optional<run_end> admit_run(limits::admission& room, supervised_task& task, bool is_first);

// The run is at work, so it will soon have all its threads and descriptors.
void note_began(supervised_task& task, core::time_ms now);

}  // namespace weir::connect::worker
