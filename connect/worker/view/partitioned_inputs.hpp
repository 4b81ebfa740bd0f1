// partitioned_inputs: lets a stateful transform name a partitioned table whose partitions have
// topics of their own. A topic with the table's name counts instead, if it has records.
#pragma once

#include "connect/worker/cuts/cut_input.hpp"

namespace weir::connect::worker {

// The setup with a component that reads the topics of the partitions.
std::expected<task_setup, run_end> with_partitions(const task_setup& setup);

// Ends the run if those topics are others by now. It waits for the cluster.
read_result check_partitions(const task_setup& setup, cut_input& cluster);

}  // namespace weir::connect::worker
