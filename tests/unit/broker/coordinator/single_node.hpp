// The replicas of a cluster of one node, for tests of the coordinators' runtimes.
#pragma once

#include <memory>
#include <string>

#include "broker/replication/replica_manager.hpp"

namespace weir::broker::coordinator {

inline std::unique_ptr<replication::replica_manager> single_node(io::shard& shard, io::disk& disk) {
    const auto policy = [](const controller::metadata_image&, const std::string&) {
        return replication::topic_policy{};
    };
    return std::make_unique<replication::replica_manager>(
        shard, disk, replication::replica_options{.self = node_id(1)}, policy,
        std::make_shared<replication::recovered_checkpoints>());
}

// Creates a topic with one partition. It replaces an existing topic of that name.
inline void create_topic(replication::replica_manager& replicas, const std::string& name,
                         topic_id id) {
    auto image = std::make_shared<controller::metadata_image>(replicas.image());
    controller::metadata_delta delta;
    if (const auto* replaced = image->topic(name)) {
        protocol::remove_topic_record removal;
        removal.topic_id = replaced->id;
        image->apply(removal);
        delta.changed_topics.insert(removal.topic_id);
    }
    protocol::topic_record topic;
    topic.name = name;
    topic.topic_id = id;
    protocol::partition_record partition;
    partition.topic_id = id;
    partition.partition_id = partition_index(0);
    partition.replicas = partition.isr = {node_id(1)};
    partition.leader = node_id(1);
    partition.leader_epoch = leader_epoch(0);
    image->apply(topic);
    image->apply(partition);
    delta.changed_topics.insert(id);
    replicas.apply(image, delta);
}

}  // namespace weir::broker::coordinator
