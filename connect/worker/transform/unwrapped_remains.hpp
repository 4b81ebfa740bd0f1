// unwrapped_remains: finds results that stateless SQL has made of unwrapped rows before their topic
// was deleted. They count even if a new snapshot has the same rows, because some readers add them.
#pragma once

#include "connect/worker/task/task_setup.hpp"

namespace weir::connect::worker {

// Whether an input or output of the transform holds a table of unwrapped rows. They are only a
// stream unless the results reach a view or a Postgres sink.
bool is_unwrapped_table(const task_setup& setup, const std::string& topic);
// The steps that replace the results in `output`. A reset alone would add them again.
std::string unwrapped_remedy(const task_setup& setup, const std::string& output);

struct unwrapped_remains {
    std::string problem = {};   // empty if there are none
    bool awaits_input = false;  // an output has records, but its input does not exist
};

// Only for outputs that reach a view or a Postgres sink. Waits for the cluster.
std::expected<unwrapped_remains, run_end> find_unwrapped_remains(const task_setup& setup);

}  // namespace weir::connect::worker
