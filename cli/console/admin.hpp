// admin: an admin client with the worker's login.
#pragma once

#include "cli/admin/admin_client.hpp"
#include "cli/console/context.hpp"

namespace weir::cli::console {

// Looks up the brokers' names, which may wait. The client connects on its first call, and each call
// takes at most `timeout`.
text_result<std::unique_ptr<admin_client>> connect_admin(const context& shared,
                                                         std::chrono::milliseconds timeout);

}  // namespace weir::cli::console
