// setting_changes: which changes of a node's settings a reload can apply. Pure.
#pragma once

#include <string>
#include <vector>

#include "config/broker_config.hpp"

namespace weir::config {

// Options by their names in `settings`.
struct setting_changes {
    std::vector<std::string> users;  // passwords and super users, of the broker and the HTTP port
    std::vector<std::string> needs_restart;
};

setting_changes compare_settings(const settings& before, const settings& now);

// Why a running broker cannot change from `before` to `now`; empty if it can.
std::string why_restart_is_needed(const broker_config& before, const broker_config& now);

}  // namespace weir::config
