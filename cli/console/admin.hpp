// admin: an admin client with the worker's login.
#pragma once

#include "cli/console/context.hpp"
#include "cli/tools/admin_client.hpp"

namespace weir::cli::console {

// Looks up the brokers' names, which may wait. The client connects on its first call, and each call
// takes at most `timeout`.
pipeline_tools::text_result<std::unique_ptr<tools::admin_client>> connect_admin(
    const context& shared, std::chrono::milliseconds timeout);

}  // namespace weir::cli::console
