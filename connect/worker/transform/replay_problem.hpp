// replay_problem: describes the differences that a row_replay has found, and their remedy.
#pragma once

#include "connect/worker/transform/row_replay.hpp"

namespace weir::connect::worker {

// Call it after compare(). Empty if the outputs agree with the SQL.
std::string replay_problem(const task_setup& setup, const row_replay& replay);

}  // namespace weir::connect::worker
