// The requests that a transaction needs between brokers: AddPartitionsToTxn to its coordinator, and
// WriteTxnMarkers to the leaders of its partitions.
#include <algorithm>
#include <map>

#include "broker/api/transaction_access.hpp"
#include "broker/protocol/messages/add_partitions_to_txn_request.hpp"
#include "broker/protocol/messages/add_partitions_to_txn_response.hpp"
#include "broker/protocol/messages/write_txn_markers_request.hpp"
#include "broker/protocol/messages/write_txn_markers_response.hpp"

namespace weir::broker::api {
namespace {

using namespace coordinator::transaction;
using added = std::expected<answer, error_code>;

// Both are repeated, at the broker that leads then.
constexpr auto call_time_max = std::chrono::seconds(5);
constexpr std::int16_t first_version_between_brokers = 4;

std::map<std::string, std::vector<partition_index>> by_topic(
    const std::vector<topic_partition>& partitions) {
    std::map<std::string, std::vector<partition_index>> grouped;
    for (const auto& each : partitions)
        grouped[each.topic].push_back(each.partition);
    return grouped;
}

template <class Response, class Request>
io::task<std::optional<Response>> call_broker(services& node, rpc::links& links, node_id broker,
                                              Request request, rpc::version_range versions = {}) {
    const auto address =
        replication::address_of(node.image(), broker, node.config.cluster.inter_broker_listener);
    if (!address) co_return std::nullopt;
    auto calling = links.to(broker).call<Response>(
        *address, request, {.deadline = node.shard.now() + call_time_max, .versions = versions});
    auto response = co_await std::move(calling);
    if (!response) co_return std::nullopt;
    co_return std::move(response->body);
}

added outcome_of(const protocol::add_partitions_to_txn_response& response, bool verifies) {
    if (response.error_code != error_code::none || response.results_by_transaction.empty()) {
        return std::unexpected(error_code::coordinator_not_available);
    }
    answer found;
    for (const auto& topic : response.results_by_transaction.front().topic_results) {
        for (const auto& each : topic.results_by_partition) {
            const auto error = static_cast<error_code>(each.partition_error_code);
            if (verifies && error == error_code::transaction_abortable) {
                found.refused.insert({.topic = topic.name, .partition = each.partition_index});
            } else if (error == error_code::unknown_topic_or_partition ||
                       error == error_code::operation_not_attempted ||
                       error == error_code::not_coordinator) {
                // One of the two brokers is behind in its metadata.
                return std::unexpected(error_code::coordinator_not_available);
            } else if (error != error_code::none) {
                found.error = error;
            }
        }
    }
    return found;
}

}  // namespace

io::task<added> ask_anywhere_to_add(services& node, add_wish wish, joining how) {
    const auto index = partition_of_transaction(node, wish.transactional_id);
    if (!index) co_return added(std::unexpected(index.error()));
    const auto& topic = *node.image().topic(coordinator::transactions_topic);
    const auto leader = node.image().partition(topic.id, *index)->leader;
    if (leader == node.self) co_return co_await ask_to_add(node, std::move(wish), how);
    const bool verifies = how == joining::asked_for;
    protocol::add_partitions_to_txn_request request;
    auto& asked = request.transactions.emplace_back();
    asked.transactional_id = wish.transactional_id;
    asked.producer_id = wish.producer.id;
    asked.producer_epoch = wish.producer.epoch;
    asked.verify_only = verifies;
    for (auto& [name, indexes] : by_topic(wish.partitions))
        asked.topics.push_back({.name = name, .partitions = std::move(indexes)});
    auto calling = call_broker<protocol::add_partitions_to_txn_response>(
        node, node.coordinator_links, leader, std::move(request),
        {.min = first_version_between_brokers});
    const auto response = co_await std::move(calling);
    if (!response) co_return added(std::unexpected(error_code::coordinator_not_available));
    auto outcome = outcome_of(*response, verifies);
    if (!outcome) node.coordinator_links.to(leader).doubt_peer();
    co_return outcome;
}

io::task<std::vector<error_code>> mark_remotely(services& node, node_id leader,
                                                const std::vector<topic_partition>& partitions,
                                                log::marker_wish wish) {
    protocol::write_txn_markers_request request;
    auto& marker = request.markers.emplace_back();
    marker.producer_id = wish.producer;
    marker.producer_epoch = wish.epoch;
    marker.transaction_result = wish.marker.commits;
    marker.coordinator_epoch = wish.marker.coordinator_epoch;
    marker.transaction_version = static_cast<std::int8_t>(client_version(wish.above_epoch));
    for (auto& [name, indexes] : by_topic(partitions))
        marker.topics.push_back({.name = name, .partition_indexes = std::move(indexes)});
    auto calling = call_broker<protocol::write_txn_markers_response>(node, node.marker_links,
                                                                     leader, std::move(request));
    const auto response = co_await std::move(calling);
    std::map<topic_partition, error_code> answered;
    if (response && !response->markers.empty()) {
        for (const auto& topic : response->markers.front().topics) {
            for (const auto& each : topic.partitions)
                answered[{.topic = topic.name, .partition = each.partition_index}] =
                    each.error_code;
        }
    }
    std::vector<error_code> errors;
    errors.reserve(partitions.size());
    for (const auto& each : partitions)
        errors.push_back(answered.try_emplace(each, error_code::network_exception).first->second);
    if (std::ranges::count(errors, error_code::not_leader_or_follower) == std::ssize(errors)) {
        node.marker_links.to(leader).doubt_peer();
    }
    co_return errors;
}

}  // namespace weir::broker::api
