// routes: the table of the console's routes.
#pragma once

#include "cli/console/context.hpp"

namespace weir::cli::console {

// Completes `shared` and adds the routes to the backend. `shared` must outlive the server.
void add_routes(context& shared, backend& into);

}  // namespace weir::cli::console
