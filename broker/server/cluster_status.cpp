#include "broker/server/cluster_status.hpp"

#include <fmt/format.h>

#include "broker/controller/broker_lifecycle.hpp"
#include "broker/controller/core/features.hpp"

namespace weir::broker::server {
namespace {

// "t-0 and 5 more"
template <class Test>
std::string partitions_where(const controller::metadata_image& image, Test is_meant) {
    std::string first;
    std::size_t count = 0;
    image.for_each_topic([&](const auto& topic) {
        for (std::size_t index = 0; index < topic->partitions.size(); ++index) {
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

std::vector<std::string> topic_defaults(const config::broker_config& config) {
    return {fmt::format("num.partitions={}", config.num_partitions),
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
                    "this node has {}, but broker {} has {}; a new topic depends on the node that "
                    "creates it, so set the same value on all nodes",
                    own, id, other));
            }
        }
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
