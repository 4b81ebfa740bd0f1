// verb: the arguments and exit codes of the verbs, which main.cpp lists.
#pragma once

#include <string>
#include <vector>

namespace weir::cli {

// The exit codes of every verb.
inline constexpr int exit_ok = 0;
inline constexpr int exit_failed = 1;
inline constexpr int exit_usage = 2;

using arguments = std::vector<std::string>;

}  // namespace weir::cli
