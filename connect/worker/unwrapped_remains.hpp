// unwrapped_remains: finds results that stateless SQL has made of unwrapped rows before their topic
// was deleted. Unlike those of change events, they cannot be compared with the input row by row.
#pragma once

#include "connect/worker/task_setup.hpp"

namespace weir::connect::worker {

struct unwrapped_remains {
    std::string problem = {};   // empty if there are none
    bool awaits_input = false;  // an output has records, but its input does not exist
};

// Only for outputs that reach a view or a Postgres sink. Waits for the cluster.
std::expected<unwrapped_remains, run_end> find_unwrapped_remains(const task_setup& setup);

}  // namespace weir::connect::worker
