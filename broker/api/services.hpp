// services: what a request handler may reach, one set per shard. Handlers hold a reference to it
// and nothing else of the node, so an API file shows in its includes what it touches.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/prng.hpp"
#include "broker/api/fetch_session.hpp"
#include "broker/api/request_meter.hpp"
#include "broker/api/topic_meter.hpp"
#include "broker/controller/controller_gateway.hpp"
#include "broker/coordinator/group_service.hpp"
#include "broker/coordinator/transaction_service.hpp"
#include "broker/io/shard.hpp"
#include "broker/protocol/ids.hpp"
#include "broker/replication/replica_manager.hpp"
#include "broker/replication/throttle.hpp"
#include "config/broker_config.hpp"
#include "config/topic_config.hpp"

namespace weir::broker::api {

struct access_control;
class client_quotas;

// Hands out producer ids from blocks that the controller allocated; one per shard.
struct producer_id_pool {
    producer_id next;
    std::int32_t left = 0;
};

// A shard of the node, as others reach it.
struct shard_ref {
    io::shard* shard = nullptr;
    replication::replica_manager* replicas = nullptr;
    coordinator::group_service* groups = nullptr;
    coordinator::transaction_service* transactions = nullptr;
};

// A change of options whose individual values have been validated.
struct config_update {
    controller::config_resource resource;
    std::vector<controller::config_change> changes;
    bool validate_only = false;
};

// Why the controller refuses to create the topic of a coordinator.
struct coordinator_problem {
    std::string text;
    io::time_point last_refused;
};

struct services {
    io::shard& shard;
    const config::broker_config& config;  // this shard's copy, with changes made at run time
    std::string cluster_id;
    node_id self;
    replication::replica_manager& replicas;  // of this shard
    const std::vector<shard_ref>& shards;    // all, by index
    io::shard& controller_shard;
    controller::controller_gateway& controller;  // on the controller's shard
    raft::quorum& quorum;                        // the same
    // To other brokers. A marker is answered only when it is committed, and must not delay others.
    rpc::links& marker_links;
    rpc::links& coordinator_links;
    replication::throttle& leader_throttle;
    io::disk& disk;
    std::string log_directory;
    // On the controller's shard: writes the checkpoint files; false when the disk failed.
    std::function<io::task<bool>()> save_checkpoints;
    // On the controller's shard: checks, stores and applies a change. The code is none on success.
    std::function<io::task<controller::failure>(config_update)> change_broker;
    // On the controller's shard: false if the controller may have replaced this broker's leaders.
    std::function<bool()> has_session;
    // On the controller's shard: broker_lifecycle::await_confirmation().
    std::function<io::task<void>()> await_confirmation;
    fetch_session_cache fetch_sessions;
    producer_id_pool producer_ids;
    base::prng random;  // seeded from the system's entropy
    request_meter requests;
    topic_meter traffic = {};
    std::uint64_t replicated_bytes_out = 0;
    std::shared_ptr<access_control> access = {};  // null without an authorizer
    std::uint64_t denials = 0;
    std::shared_ptr<client_quotas> quotas = {};
    std::map<std::string, coordinator_problem> coordinator_problems = {};  // by topic

    // The metadata as this shard knows it now.
    const controller::metadata_image& image() const { return replicas.image(); }
    // A version 4 UUID as Java prints it.
    std::string fresh_uuid_text();
    // The same in Kafka's own way: 22 characters of base64url, the first of which is no "-".
    std::string fresh_id_text();
    const shard_ref& shard_of(const topic_id& topic, partition_index index) const {
        return shards[replicas.shard_of(topic, index)];
    }
};

// Runs `use(partition)` on the shard of the partition, with null when it is not here.
// co_await on_partition(...) gives what `use` returned.
template <class Use>
auto on_partition(services& node, const topic_id& topic, partition_index index, Use use) {
    const auto& target = node.shard_of(topic, index);
    auto call = [&replicas = *target.replicas, topic, index, use = std::move(use)]() mutable {
        return use(replicas.find(topic, index));
    };
    return io::submit<decltype(call)>(node.shard, *target.shard, std::move(call));
}

// As partition::check_leader, for a partition that may have no replica on this node.
inline error_code check_leader(const replication::partition_ref& partition,
                               leader_epoch claimed = no_leader_epoch) {
    return partition ? partition->check_leader(claimed) : error_code::not_leader_or_follower;
}

// On the controller's shard: stores a change in the metadata. The code is none on success.
io::task<controller::failure> store_configs(controller::controller_gateway& gateway,
                                            config_update update, bool stays_here = false);

// The configuration layers below a topic's own settings.
config::broker_layers layers_of(const services& node);

}  // namespace weir::broker::api
