// sink_offsets: the offsets of a sink or transform, in its consumer group and in its destination.
// Blocks.
#pragma once

#include "connect/herder/offsets/access.hpp"
#include "connect/herder/offsets/offsets_json.hpp"

namespace weir::connect::offsets {

result<offset_list> read_sink(const access& to);
// Without `wanted`, resets all offsets. Returns a note for the user, which is usually empty.
result<std::string> change_sink(const access& to, offset_list wanted);

}  // namespace weir::connect::offsets
