#include "cli/tools/reassignment/reassignment_calls.hpp"

#include "broker/controller/core/partition_change.hpp"
#include "broker/protocol/messages/alter_partition_reassignments_request.hpp"
#include "broker/protocol/messages/alter_partition_reassignments_response.hpp"
#include "broker/protocol/messages/describe_log_dirs_request.hpp"
#include "broker/protocol/messages/describe_log_dirs_response.hpp"
#include "broker/protocol/messages/incremental_alter_configs_request.hpp"
#include "broker/protocol/messages/incremental_alter_configs_response.hpp"
#include "broker/protocol/messages/list_partition_reassignments_request.hpp"
#include "broker/protocol/messages/list_partition_reassignments_response.hpp"
#include "cli/admin/cluster_queries.hpp"
#include "cli/tools/join.hpp"

namespace weir::cli::tools {
namespace {

using broker::error_code;
using broker::node_id;

constexpr std::int32_t partitions_per_description = 2000;

// Sets the leaders' and the followers' option with this ending, or deletes those without a value.
struct throttle_change {
    resource_kind kind = resource_kind::topic;
    std::string name;
    std::optional<std::string> leaders = std::nullopt;
    std::optional<std::string> followers = std::nullopt;
};

tool_result<void> change_throttle(admin_client& client, const throttle_change& change) {
    const bool is_topic = change.kind == resource_kind::topic;
    broker::protocol::incremental_alter_configs_request request;
    request.resources.push_back(
        {.resource_type = std::to_underlying(change.kind), .resource_name = change.name});
    for (const auto& [side, value] :
         {std::pair("leader", change.leaders), std::pair("follower", change.followers)}) {
        request.resources[0].configs.push_back(
            {.name =
                 fmt::format("{}.replication.throttled.{}", side, is_topic ? "replicas" : "rate"),
             .config_operation = static_cast<std::int8_t>(value ? 0 : 1),
             .value = value});
    }
    destination to{.call_name = "incrementalAlterConfigs"};
    if (!is_topic) to.node = node_id(std::stoi(change.name));
    const auto reply =
        client.call<broker::protocol::incremental_alter_configs_response>(request, to);
    if (!reply) return std::unexpected(in_future(reply.error()));
    for (const auto& each : (*reply)->responses) {
        const bool is_gone = each.error_code == error_code::unknown_topic_or_partition;
        if (each.error_code == error_code::none || is_gone) continue;
        return std::unexpected(in_future(error_of(each.error_code, each.error_message)));
    }
    return {};
}

// Only a live broker can be asked to change its options.
tool_result<void> change_rates(admin_client& client, const std::set<node_id>& brokers,
                               const std::optional<std::string>& rate) {
    const auto cluster = client.cluster();
    if (!cluster) return std::unexpected(cluster.error());
    for (const auto& each : cluster->nodes) {
        if (!brokers.contains(each.id)) continue;
        const throttle_change change{.kind = resource_kind::broker,
                                     .name = std::to_string(each.id.value()),
                                     .leaders = rate,
                                     .followers = rate};
        if (auto done = change_throttle(client, change); !done) return done;
    }
    return {};
}

}  // namespace

tool_result<running_reassignments> list_reassignments(admin_client& client) {
    broker::protocol::list_partition_reassignments_request request;
    request.topics.reset();
    const auto reply = client.call<broker::protocol::list_partition_reassignments_response>(
        request, {.call_name = "listPartitionReassignments"});
    if (!reply) return std::unexpected(in_future(reply.error()));
    if ((*reply)->error_code != error_code::none) {
        return std::unexpected(in_future(error_of((*reply)->error_code, (*reply)->error_message)));
    }
    running_reassignments all;
    for (const auto& topic : (*reply)->topics) {
        for (const auto& each : topic.partitions) {
            all[{topic.name, each.partition_index.value()}] = {.replicas = each.replicas,
                                                               .adding = each.adding_replicas,
                                                               .removing = each.removing_replicas};
        }
    }
    return all;
}

tool_result<replica_map> replicas_of(admin_client& client, const std::set<std::string>& topics) {
    const auto known = list_topics(client);
    if (!known) return std::unexpected(in_future(known.error()));
    std::vector<std::string> names;
    for (const auto& each : *known) {
        if (topics.contains(each.name)) names.push_back(each.name);
    }
    replica_map all;
    if (names.empty()) return all;
    const auto described = describe_topics(client, names, partitions_per_description);
    if (!described) return std::unexpected(in_future(described.error()));
    for (const auto& topic : *described) {
        for (const auto& each : topic.partitions)
            all[{topic.name, each.index}] = each.replicas;
    }
    return all;
}

tool_result<std::vector<assignment>> with_log_dirs(admin_client& client, const replica_map& of) {
    const auto cluster = client.cluster();
    if (!cluster) return std::unexpected(cluster.error());
    std::map<std::pair<node_id, topic_partition>, std::string> found;
    broker::protocol::describe_log_dirs_request request;
    request.topics.reset();
    for (const auto& node : cluster->nodes) {
        const auto reply = client.call<broker::protocol::describe_log_dirs_response>(
            request, {.call_name = "describeReplicaLogDirs", .node = node.id});
        if (!reply) return std::unexpected(in_future(reply.error()));
        for (const auto& dir : (*reply)->results) {
            for (const auto& topic : dir.topics) {
                for (const auto& each : topic.partitions)
                    found[{node.id, {topic.name, each.partition_index.value()}}] = dir.log_dir;
            }
        }
    }
    std::vector<assignment> all;
    for (const auto& [which, replicas] : of) {
        all.push_back({.partition = which, .replicas = replicas});
        for (const auto id : replicas)
            all.back().log_dirs.push_back(found.try_emplace({id, which}, "any").first->second);
    }
    return all;
}

tool_result<std::vector<std::string>> alter_reassignments(admin_client& client,
                                                          const replica_map& wanted,
                                                          bool may_change_factor) {
    broker::protocol::alter_partition_reassignments_request request;
    request.allow_replication_factor_change = may_change_factor;
    for (const auto& [which, replicas] : wanted) {
        if (request.topics.empty() || request.topics.back().name != which.topic) {
            request.topics.push_back({.name = which.topic});
        }
        request.topics.back().partitions.push_back(
            {.partition_index = broker::partition_index(which.partition),
             .replicas = replicas.empty() ? std::nullopt : std::optional(replicas)});
    }
    const auto reply = client.call<broker::protocol::alter_partition_reassignments_response>(
        request, {.call_name = "alterPartitionReassignments",
                  .versions = {.min = static_cast<std::int16_t>(may_change_factor ? 0 : 1)}});
    if (!reply) return std::unexpected(in_future(reply.error()));
    if ((*reply)->error_code != error_code::none) {
        return std::unexpected(in_future(error_of((*reply)->error_code, (*reply)->error_message)));
    }
    std::vector<std::string> refused;
    for (const auto& topic : (*reply)->responses) {
        for (const auto& each : topic.partitions) {
            if (each.error_code == error_code::none) continue;
            refused.push_back(fmt::format("{}-{}: {}", topic.name, each.partition_index,
                                          error_of(each.error_code, each.error_message).message));
        }
    }
    return refused;
}

tool_result<void> set_throttles(admin_client& client, const running_reassignments& running,
                                const replica_map& current, const replica_map& wanted,
                                std::int64_t bytes_per_second) {
    std::map<topic_partition, std::pair<std::vector<node_id>, std::vector<node_id>>> moves;
    for (const auto& [which, each] : running)
        moves[which] = {broker::controller::without(each.replicas, each.adding), each.adding};
    for (const auto& [which, replicas] : wanted) {
        auto& [sources, targets] =
            moves.try_emplace(which, current.at(which), replicas).first->second;
        targets = broker::controller::without(replicas, sources);
    }
    std::set<node_id> brokers;
    std::map<std::string, std::pair<std::set<std::string>, std::set<std::string>>> lists;
    for (const auto& [which, move] : moves) {
        const auto add = [&](const std::vector<node_id>& nodes, std::set<std::string>& into) {
            brokers.insert(nodes.begin(), nodes.end());
            for (const auto id : nodes)
                into.insert(fmt::format("{}:{}", which.partition, id));
        };
        add(move.first, lists[which.topic].first);
        add(move.second, lists[which.topic].second);
    }
    for (const auto& [topic, each] : lists) {
        const throttle_change change{
            .name = topic, .leaders = join(each.first, ","), .followers = join(each.second, ",")};
        if (auto done = change_throttle(client, change); !done) return done;
    }
    return change_rates(client, brokers, std::to_string(bytes_per_second));
}

tool_result<void> clear_throttles(admin_client& client, const std::set<node_id>& brokers,
                                  const std::set<std::string>& topics) {
    for (const auto& each : topics) {
        if (auto done = change_throttle(client, {.name = each}); !done) return done;
    }
    return change_rates(client, brokers, std::nullopt);
}

}  // namespace weir::cli::tools
