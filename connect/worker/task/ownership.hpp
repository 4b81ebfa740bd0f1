// ownership: keeps a worker that has lost a task from running it (README.md, "Fencing"). All
// functions block, and do nothing on a worker that is alone.
#pragma once

#include <expected>

#include "connect/worker/task/task_setup.hpp"

namespace weir::connect::worker {

// The member of a worker that has died would keep its partitions until its session ends.
void remove_previous_member(const task_setup& setup);

// Waits until the assignment names this worker, and then removes the task's previous member from
// its consumer group. False if the run has to end.
bool take_over(const task_setup& setup);

// Follows the taking of a transactional id. After a success, every later owner takes the id after
// this run did, and so fences it.
std::expected<void, run_end> confirm_ownership(const task_setup& setup);

}  // namespace weir::connect::worker
