// process_limits: the limits of this process and their use, from getrlimit, /proc and the cgroup.
// Thread safe.
#pragma once

#include <exception>
#include <string>
#include <vector>

#include "connect/limits/limit.hpp"

namespace weir::connect::limits {

// Reads about a dozen small files. Far below a limit, `used` may be an upper bound.
std::vector<limit> read_limits();

// Whether opening a file would take a descriptor of the reserve. Cheap enough for each file.
bool lacks_descriptors(priority rank);

// Why a thread has just failed to start: the limit that is nearest.
std::string thread_shortage_text();

// Whether the text of an error says that threads, descriptors or memory ran out in this process.
bool is_shortage(std::string_view reason);
// Adds the limit and the remedy to such a text, unless it has them.
std::string explain_shortage(std::string reason);

// The reason for a task or a request that an exception has ended.
std::string exception_text(const std::exception& thrown);

}  // namespace weir::connect::limits
