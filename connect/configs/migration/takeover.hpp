// takeover: decides where an imported connector continues, from its state and its offsets in
// Connect. Pure.
#pragma once

#include "connect/configs/migration/section.hpp"

namespace weir::connect::migration {

// Adds start_offsets, or a comment, to a translated connector.
void plan_takeover(section& connector, const saved_connector& saved, const flat_config& worker);

}  // namespace weir::connect::migration
