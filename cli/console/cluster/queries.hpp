// queries: asks the cluster for a survey. A failed query leaves its figures unknown.
#pragma once

#include "cli/admin/admin_client.hpp"
#include "cli/console/cluster/survey.hpp"

namespace weir::cli::console::cluster {

// Fills in a survey whose `about` and `name` are set. Blocks.
void take_survey(admin_client& client, survey& into);

}  // namespace weir::cli::console::cluster
