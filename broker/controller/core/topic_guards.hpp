// topic_guards: refuses the requests that would destroy the broker's own state. Pure.
// Each function returns an empty failure if the request may proceed.
#pragma once

#include <string_view>

#include "broker/controller/core/controller_types.hpp"

namespace weir::broker::controller {

failure guard_creation(std::string_view topic);
failure guard_deletion(std::string_view topic);
failure guard_added_partitions(std::string_view topic);
failure guard_reassignment(std::string_view topic);
// For the options of a new topic, and for later changes.
failure guard_config(std::string_view topic, const config_change& change);

}  // namespace weir::broker::controller
