// The requests of kafka-reassign-partitions.
#pragma once

#include <map>
#include <set>

#include "cli/admin/admin_client.hpp"
#include "cli/tools/offset_json.hpp"

namespace weir::cli::tools {

struct running_reassignment {
    std::vector<broker::node_id> replicas;
    std::vector<broker::node_id> adding;
    std::vector<broker::node_id> removing;
};
using running_reassignments = std::map<topic_partition, running_reassignment>;
tool_result<running_reassignments> list_reassignments(admin_client& client);

// The replicas of all partitions of these topics. Topics that do not exist are left out.
using replica_map = std::map<topic_partition, std::vector<broker::node_id>>;
tool_result<replica_map> replicas_of(admin_client& client, const std::set<std::string>& topics);
// Adds the log directories that the live brokers report.
tool_result<std::vector<assignment>> with_log_dirs(admin_client& client, const replica_map& of);

// An empty list of replicas cancels. Returns one line for each partition that was refused.
tool_result<std::vector<std::string>> alter_reassignments(admin_client& client,
                                                          const replica_map& wanted,
                                                          bool may_change_factor);

// Limits the copying for the running reassignments and for those from `current` to `wanted`.
tool_result<void> set_throttles(admin_client& client, const running_reassignments& running,
                                const replica_map& current, const replica_map& wanted,
                                std::int64_t bytes_per_second);
tool_result<void> clear_throttles(admin_client& client, const std::set<broker::node_id>& brokers,
                                  const std::set<std::string>& topics);

}  // namespace weir::cli::tools
