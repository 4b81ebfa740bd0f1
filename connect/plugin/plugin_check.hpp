// plugin_check: validates the sizes, versions, pointers and names in a plugin's tables. Pure. It
// follows the plugin's pointers, so it first runs in a child process (library.hpp).
#pragma once

#include <optional>
#include <string>

#include "connect/abi/plugin.h"

namespace weir::connect::plugin {

// What is wrong with them, as a sentence; nothing when all is well.
std::optional<std::string> check_plugin(const weir_plugin* given);
std::optional<std::string> check_connector(const weir_connector* given);

}  // namespace weir::connect::plugin
