#include "broker/coordinator/group/core/consumer_protocol.hpp"

#include <algorithm>

#include "broker/protocol/consumer_protocol.hpp"

namespace weir::broker::coordinator::group {

std::optional<protocol::consumer_protocol_subscription> read_subscription(base::bytes_view data) {
    return protocol::read_versioned<protocol::consumer_protocol_subscription>(data);
}

std::optional<protocol::consumer_protocol_assignment> read_assignment(base::bytes_view data) {
    return protocol::read_versioned<protocol::consumer_protocol_assignment>(data);
}

base::bytes write_assignment(const partition_map& partitions, base::bytes_view subscription,
                             const cluster_view& cluster) {
    using message = protocol::consumer_protocol_assignment;
    auto copy = base::to_bytes(subscription.first(std::min(subscription.size(), sizeof(short))));
    protocol::reader in(copy);
    const auto version = std::clamp(in.get_int16(), message::min_version, message::max_version);
    message assignment;
    for (const auto& [topic, of_topic] : partitions) {
        const auto facts = cluster.topic(topic);
        if (!facts) continue;
        auto& each = assignment.assigned_partitions.emplace_back();
        each.topic = facts->name;
        each.partitions.assign(of_topic.begin(), of_topic.end());
    }
    return protocol::write_versioned(assignment, version);
}

partition_map partitions_of(const protocol::consumer_protocol_assignment& assignment,
                            const cluster_view& cluster) {
    partition_map partitions;
    for (const auto& topic : assignment.assigned_partitions) {
        const auto facts = cluster.topic(topic.topic);
        if (!facts || topic.partitions.empty()) continue;
        partitions[facts->id].insert(topic.partitions.begin(), topic.partitions.end());
    }
    return partitions;
}

told_partitions owned_of(const protocol::consumer_protocol_subscription& subscription,
                         const cluster_view& cluster) {
    told_partitions owned;
    owned.emplace();
    for (const auto& topic : subscription.owned_partitions) {
        const auto facts = cluster.topic(topic.topic);
        if (facts) owned->push_back({.topic_id = facts->id, .partitions = topic.partitions});
    }
    return owned;
}

}  // namespace weir::broker::coordinator::group
