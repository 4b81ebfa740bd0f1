// given_offsets: applies offsets that the user gives, by REST or in the option start_offsets. The
// calls block, because a connector may ask its server.
#pragma once

#include "connect/worker/plugin_task.hpp"

namespace weir::connect::worker {

// Calls weir_source.offsets, which must exist. Returns the positions to show or to write.
std::expected<stores::positions, call_end> translate_positions(const task_setup& setup,
                                                               const stores::positions& stored,
                                                               weir_offsets_action action,
                                                               const stores::positions& wanted);

// The positions that a source must write for its start_offsets; none once it has stored any.
std::expected<stores::positions, run_end> start_positions(const task_setup& setup,
                                                          const stores::positions& stored);

// The offsets that the group of a sink has committed, if it has start_offsets = "group".
std::expected<core::partition_offsets, run_end> group_starts(const task_setup& setup);

}  // namespace weir::connect::worker
