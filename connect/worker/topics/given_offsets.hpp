// given_offsets: applies offsets that the user gives, by REST or in the option start_offsets. The
// calls block, because a connector may ask its server.
#pragma once

#include "connect/worker/task/plugin_task.hpp"

namespace weir::connect::worker {

// A stored partition that says that start_offsets was used. Neither connectors nor users see it, so
// it outlives a reset, and the positions that a source deletes.
inline constexpr const char* start_marker = R"({"weir":"start_offsets"})";

// Calls weir_source.offsets, which must exist. Returns the positions to show or to write.
std::expected<stores::positions, call_end> translate_positions(const task_setup& setup,
                                                               const stores::positions& stored,
                                                               weir_offsets_action action,
                                                               const stores::positions& wanted);

// The positions that a source must write for its start_offsets, with the marker.
std::expected<stores::positions, run_end> start_positions(const task_setup& setup,
                                                          const stores::positions& stored);

// When the source began at its start_offsets; 0 if that is unknown, or the option is gone.
std::int64_t takeover_time(const task_setup& setup, const stores::positions& stored);

// With start_offsets = "group": the offsets that Connect, not Weir, has committed for a sink. Fails
// for as long as the group has members.
std::expected<core::partition_offsets, run_end> group_starts(const task_setup& setup);

}  // namespace weir::connect::worker
