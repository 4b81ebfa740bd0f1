// What the metadata says about a node's place in its cluster, for the log and the status pages.
// Pure. Each text is empty if there is nothing to report.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "broker/controller/core/metadata_image.hpp"
#include "config/broker_config.hpp"

namespace weir::broker::server {

// The replicas of a broker that have a leader and are not in sync with it. Those that a
// reassignment is adding do not count.
std::string describe_lag(const controller::metadata_image& image, node_id broker);
// Another running broker that advertises the same address.
std::string describe_shared_address(const controller::metadata_image& image,
                                    const controller::broker_image& self);
// What could stop working if any one node were stopped now.
std::string describe_risk(const controller::metadata_image& image,
                          const config::broker_config& config);
// A topic that an earlier release created with the name of the metadata log. Has no line feed.
std::string describe_stray_topic(const controller::metadata_image& image);

// As node_profile::defaults.
std::vector<std::string> topic_defaults(const config::broker_config& config);
// The settings of this node that other nodes have differently, or that the cluster overrides.
std::set<std::string> disagreements(const controller::metadata_image& image,
                                    const config::broker_config& config);

}  // namespace weir::broker::server
