// queries: asks the cluster for a survey. A failed query leaves its figures unknown.
#pragma once

#include "cli/console/cluster/survey.hpp"
#include "cli/tools/admin_client.hpp"

namespace weir::cli::console::cluster {

// Fills in a survey whose `about` and `name` are set. Blocks.
void take_survey(tools::admin_client& client, survey& into);

}  // namespace weir::cli::console::cluster
