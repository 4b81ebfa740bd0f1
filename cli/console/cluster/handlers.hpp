// handlers: the routes for topics, groups and nodes.
#pragma once

#include "cli/console/context.hpp"

namespace weir::cli::console::cluster {

std::shared_ptr<survey_cache> make_survey_cache();

route_handler get_topics, get_topic, get_groups, get_group, get_nodes;

}  // namespace weir::cli::console::cluster
