// session: who the user of a request is, and what that user may do.
#pragma once

#include "cli/console/context.hpp"

namespace weir::cli::console {

std::shared_ptr<rights_source> make_rights_source();

route_handler get_session;

}  // namespace weir::cli::console
