// view_remains: the rows that a transform has published with state, when its SQL has no state any
// more. That SQL would never update or delete them. The functions block while they wait for the
// cluster.
#pragma once

#include "connect/worker/core/cut_format.hpp"
#include "connect/worker/topics/topic_writer.hpp"

namespace weir::connect::worker {

// The outputs of a stateless transform that have such rows. `topics` are those of the cluster.
std::expected<core::topic_list, run_end> topics_with_remains(
    const task_setup& setup, const std::vector<kafka::topic_info>& topics);
// The transform's problem while that topic has them.
std::string remains_problem(const task_setup& setup, const std::string& topic);

// Writes a tombstone for each row of those outputs, and marks the state as reset. It may be
// repeated.
write_result delete_remains(const task_setup& setup);

}  // namespace weir::connect::worker
