// Queries for the metadata quorum and a broker's logs, which tools and the console share.
#pragma once

#include "broker/protocol/messages/describe_log_dirs_response.hpp"
#include "broker/protocol/messages/describe_quorum_response.hpp"
#include "cli/admin/admin_client.hpp"

namespace weir::cli {

struct quorum {
    broker::protocol::describe_quorum_response::partition_data state;
    std::vector<broker::protocol::describe_quorum_response::node> nodes;
};

tool_result<quorum> ask_quorum(admin_client& client);

// With the logs of all topics.
tool_result<broker::protocol::describe_log_dirs_response> ask_log_dirs(admin_client& client,
                                                                       broker::node_id node);

}  // namespace weir::cli
