// What responses say about other brokers.
#pragma once

#include <algorithm>

#include "broker/api/request_context.hpp"

namespace weir::broker::api {

// Null unless the broker is unfenced and has the listener that the client has used.
inline const controller::endpoint_image* live_endpoint(const request_context& context, node_id id) {
    const auto* broker = context.node.image().broker(id);
    return broker && !broker->fenced ? broker->endpoint(context.connection.listener) : nullptr;
}

// The broker that is advertised as the controller. Clients must be able to reach it, because they
// send their admin requests there.
inline node_id controller_for(const request_context& context) {
    if (live_endpoint(context, context.node.self)) return context.node.self;
    for (const auto& [id, broker] : context.node.image().brokers()) {
        if (live_endpoint(context, id)) return id;
    }
    return no_node;
}

// Fills a partition of a Metadata or DescribeTopicPartitions response.
template <class Answer>
void describe_replicas(const request_context& context, const controller::partition_image& partition,
                       Answer& into) {
    const bool has_leader = live_endpoint(context, partition.leader) != nullptr;
    into.leader_id = has_leader ? partition.leader : no_node;
    if (!has_leader) into.error_code = error_code::leader_not_available;
    into.leader_epoch = partition.leader_epoch;
    into.replica_nodes = partition.replicas;
    into.isr_nodes = partition.isr;
    for (const auto each : partition.replicas) {
        if (each != into.leader_id && !live_endpoint(context, each))
            into.offline_replicas.push_back(each);
    }
}

// Names the leader in a Produce or Fetch error, which saves the client a Metadata request
// (KIP-951).
template <class Response, class Answer>
void point_to_leader(const request_context& context, const controller::topic_image* topic,
                     partition_index index, Answer& answer, Response& response) {
    const bool is_stale = answer.error_code == error_code::not_leader_or_follower ||
                          answer.error_code == error_code::fenced_leader_epoch;
    const auto& image = context.node.image();
    const auto* partition = is_stale && topic ? image.partition(topic->id, index) : nullptr;
    const auto* endpoint = partition ? live_endpoint(context, partition->leader) : nullptr;
    if (!endpoint || context.node.replicas.context().is_deposed) return;
    const auto leader = partition->leader;
    answer.current_leader = {.leader_id = leader, .leader_epoch = partition->leader_epoch};
    const auto is_leader = [leader](const auto& each) { return each.node_id == leader; };
    if (std::ranges::any_of(response.node_endpoints, is_leader)) return;
    response.node_endpoints.push_back({.node_id = leader,
                                       .host = endpoint->host,
                                       .port = endpoint->port,
                                       .rack = image.broker(leader)->rack});
}

}  // namespace weir::broker::api
