#include "broker/server/cluster_status.hpp"

#include <fmt/format.h>

#include "broker/controller/broker_lifecycle.hpp"
#include "broker/controller/core/features.hpp"
#include "broker/protocol/own_topics.hpp"
#include "broker/raft/metadata_log.hpp"
#include "broker/server/topic_policies.hpp"

namespace weir::broker::server {
namespace {

// "t-0 and 5 more"
template <class Test>
std::string partitions_where(const controller::metadata_image& image, Test is_meant) {
    std::string first;
    std::size_t count = 0;
    image.for_each_topic([&](const auto& topic) {
        for (std::size_t index = 0; index < topic->partitions.size(); ++index) {
            if (is_metadata_log(topic->name, partition_index(static_cast<std::int32_t>(index))))
                continue;
            if (!is_meant(topic->partitions[index])) continue;
            if (count++ == 0) first = fmt::format("{}-{}", topic->name, index);
        }
    });
    return count > 1 ? fmt::format("{} and {} more", first, count - 1) : first;
}

bool lags(const controller::partition_image& partition, node_id replica) {
    return !controller::has_node(partition.isr, replica) &&
           !controller::has_node(partition.adding, replica);
}

}  // namespace

std::string describe_lag(const controller::metadata_image& image, node_id broker) {
    const auto found = partitions_where(image, [broker](const auto& each) {
        return each.leader != no_node && controller::has_node(each.replicas, broker) &&
               lags(each, broker);
    });
    return found.empty() ? "" : fmt::format("the node is catching up with {}\n", found);
}

std::string describe_shared_address(const controller::metadata_image& image,
                                    const controller::broker_image& self) {
    for (const auto& [id, other] : image.brokers()) {
        if (id == self.id || other.fenced) continue;
        for (const auto& own : self.endpoints) {
            const auto* theirs = other.endpoint(own.listener);
            if (!theirs || theirs->host != own.host || theirs->port != own.port) continue;
            return fmt::format("broker {} also advertises {}:{}; correct advertised.listeners\n",
                               id, own.host, own.port);
        }
    }
    return {};
}

std::string describe_risk(const controller::metadata_image& image,
                          const config::broker_config& config) {
    std::string text;
    for (const auto& [id, broker] : image.brokers()) {
        if (broker.is_active() || !config.cluster.voters.contains(id.value())) continue;
        text += fmt::format("node {} is a controller and is not running\n", id);
    }
    const auto found = partitions_where(image, [](const auto& each) {
        return std::ranges::any_of(each.replicas, [&](node_id id) { return lags(each, id); });
    });
    return found.empty() ? text : text + fmt::format("a replica is not in sync in {}\n", found);
}

std::string describe_stray_topic(const controller::metadata_image& image) {
    if (!image.topic(raft::metadata_topic)) return {};
    return fmt::format(
        "the topic {0} has the name of the metadata log, so its partition 0 is not served. Upgrade "
        "every node first, then run kafka-topics.sh --delete --topic {0}. Clients may have read "
        "the ACLs and the keys of stored users through it; change their passwords",
        raft::metadata_topic);
}

std::vector<std::string> topic_defaults(const config::broker_config& config) {
    const auto log = policy_of(config, {}, "").log;
    const auto* cleanup = log.deletes ? "compact,delete" : "compact";
    return {fmt::format("log.retention.ms={}", log.retention_ms),
            fmt::format("log.retention.bytes={}", log.retention_bytes),
            fmt::format("log.cleanup.policy={}", log.compacted ? cleanup : "delete"),
            fmt::format("num.partitions={}", config.num_partitions),
            fmt::format("default.replication.factor={}", config.default_replication_factor)};
}

std::set<std::string> disagreements(const controller::metadata_image& image,
                                    const config::broker_config& config) {
    std::set<std::string> found;
    for (const auto& own : topic_defaults(config)) {
        const auto name = own.substr(0, own.find('=') + 1);
        for (const auto& [id, broker] : image.brokers()) {
            if (id.value() == config.node_id || broker.fenced) continue;
            for (const auto& other : controller::defaults_of(broker)) {
                if (!other.starts_with(name) || other == own) continue;
                found.insert(fmt::format(
                    "this node has {}, but broker {} has {}; topics then depend on the node that "
                    "creates or leads them, so set the same value on all nodes",
                    own, id, other));
            }
        }
    }
    if (const auto* self = image.broker(node_id(config.node_id))) {
        const auto line = describe_shared_address(image, *self);
        if (!line.empty()) found.insert(line.substr(0, line.size() - 1));
    }
    constexpr const char* min_isr = "min.insync.replicas";
    const auto& shared = image.configs({.type = controller::resource_type::broker});
    const auto* written = config.written.find(min_isr);
    const auto stored = shared.find(min_isr);
    if (image.feature_level(controller::elr_feature) > 0 && written && stored != shared.end() &&
        stored->second != written->value) {
        found.insert(fmt::format(
            "{}: {}={} has no effect, because the cluster has stored the value {}; to change it, "
            "run kafka-configs.sh --alter --broker-defaults --add-config {}={}",
            written->place, min_isr, written->value, stored->second, min_isr, written->value));
    }
    return found;
}

}  // namespace weir::broker::server
