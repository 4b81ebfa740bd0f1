// acl_advice: finds rules that are valid, but cannot match what their author meant. Pure.
#pragma once

#include <string>
#include <string_view>

#include "broker/security/core/acl.hpp"

namespace weir::broker::security {

// How to correct a principal that no client has; empty if there is nothing to correct.
std::string advice_on_principal(std::string_view principal);

// What the rule matches and how to correct it, as in "matches no topic; ...". Empty if there is
// nothing to correct.
std::string advice_on_resource(resource_type type, pattern_type pattern, std::string_view name,
                               acl_operation operation);

}  // namespace weir::broker::security
