// job_child: the start of a job's process. Its arguments and logins arrive through a descriptor, so
// `ps` does not show them.
#pragma once

#include "cli/verb.hpp"

namespace weir::cli::console {

inline constexpr const char* job_verb = "--console-job";
inline constexpr int job_setup_descriptor = 3;

// Limits this process and enters job mode. Returns the verb with its arguments, or exits.
arguments enter_job();

}  // namespace weir::cli::console
