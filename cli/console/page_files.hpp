// page_files: serves the files of cli/console/page, which embed.py puts into the program.
#pragma once

#include "connect/http/router.hpp"

namespace weir::cli::console {

// Adds /console/ and the files below it.
void add_page_routes(std::vector<connect::http::route>& into);

}  // namespace weir::cli::console
