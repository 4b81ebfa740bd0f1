// source_offsets: the positions of a source in connect-offsets. Blocks.
#pragma once

#include "connect/herder/offsets/access.hpp"
#include "connect/herder/offsets/offsets_json.hpp"

namespace weir::connect::offsets {

// As they are stored.
result<position_map> stored_positions(const access& to);
// In the form that the connector shows to users.
result<position_map> read_source(const access& to);
// Without `wanted`, resets all positions.
result<void> change_source(const access& to, const position_map& wanted);
// Gets the stored positions and returns those to write, without asking the connector.
using position_edit = std::function<result<position_map>(const position_map&)>;
result<void> edit_positions(const access& to, const position_edit& edit);

}  // namespace weir::connect::offsets
