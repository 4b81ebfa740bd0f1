#include "cli/admin/node_queries.hpp"

#include "broker/protocol/messages/describe_log_dirs_request.hpp"
#include "broker/protocol/messages/describe_quorum_request.hpp"

namespace weir::cli {

using broker::error_code;
using broker::protocol::describe_log_dirs_request;
using broker::protocol::describe_log_dirs_response;
using broker::protocol::describe_quorum_request;
using broker::protocol::describe_quorum_response;

tool_result<quorum> ask_quorum(admin_client& client) {
    describe_quorum_request request;
    auto& topic = request.topics.emplace_back();
    topic.topic_name = "__cluster_metadata";
    topic.partitions.push_back({.partition_index = broker::partition_index(0)});
    const auto reply =
        client.call<describe_quorum_response>(request, {.call_name = "describeMetadataQuorum"});
    if (!reply) return std::unexpected(reply.error());
    const auto& answer = **reply;
    if (answer.error_code != error_code::none) {
        return std::unexpected(error_of(answer.error_code, answer.error_message));
    }
    if (answer.topics.empty() || answer.topics.front().partitions.empty()) {
        return std::unexpected(error_of(error_code::unknown_server_error));
    }
    const auto& state = answer.topics.front().partitions.front();
    if (state.error_code != error_code::none) {
        return std::unexpected(error_of(state.error_code, state.error_message));
    }
    return quorum{.state = state, .nodes = answer.nodes};
}

tool_result<describe_log_dirs_response> ask_log_dirs(admin_client& client, broker::node_id node) {
    describe_log_dirs_request request;
    request.topics.reset();  // all
    auto reply = client.call<describe_log_dirs_response>(
        request, {.call_name = "describeLogDirs", .node = node});
    if (!reply) return std::unexpected(reply.error());
    if ((*reply)->error_code != error_code::none)
        return std::unexpected(error_of((*reply)->error_code));
    return std::move(reply->body);
}

}  // namespace weir::cli
