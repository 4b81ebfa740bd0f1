// stop_risks: what would fail if one running node were stopped now. /ready/cluster answers this for
// any node, and does not consider topics with too few replicas. Pure.
#pragma once

#include "cli/client/topic_rights.hpp"
#include "cli/console/cluster/survey.hpp"

namespace weir::cli::console::cluster {

// A sentence for each risk. All topics count, but only those that the user may describe are named.
std::vector<std::string> stop_risks(const survey& state, const node_state& node,
                                    const cli::topic_rights& rights);

}  // namespace weir::cli::console::cluster
