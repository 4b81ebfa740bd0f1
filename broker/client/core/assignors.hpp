// assignors: divides partitions among the members of a classic group, as Kafka's consumers do.
// Pure.
#pragma once

#include <set>

#include "broker/client/core/group_types.hpp"

namespace weir::broker::client {

using member_subscriptions = std::map<std::string, std::set<std::string>>;  // topics by member id
using partition_counts = std::map<std::string, std::int32_t>;               // by topic

// The name in JoinGroup and in partition.assignment.strategy.
std::string_view name_of(assignor strategy);

// Returns an entry for every member.
std::map<std::string, topic_partitions> assign_partitions(assignor strategy,
                                                          const member_subscriptions& members,
                                                          const partition_counts& topics);

}  // namespace weir::broker::client
