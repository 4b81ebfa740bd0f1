// sink_origin: finds out which cluster a sink reads, and whether an earlier release began it.
//
// A sink that this release began says so in its core::commit_mark. A worker that runs the
// sink for the first time looks for the mark, and then keeps the answer in its component store.
#pragma once

#include <expected>
#include <optional>
#include <string>

#include "connect/worker/task/task_setup.hpp"

namespace weir::connect::worker {

bool shows_earlier_release(const std::vector<kafka::group_offset>& committed);

// Asks the cluster for what is not known. The error may be temporary, and is empty if the run has
// to end.
std::expected<sink_origin, std::string> find_origin(const task_setup& setup,
                                                    std::optional<bool> began_earlier);

}  // namespace weir::connect::worker
