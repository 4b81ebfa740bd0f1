#include "tests/sim/client.hpp"

#include "broker/protocol/batch_builder.hpp"
#include "broker/protocol/messages/add_offsets_to_txn_request.hpp"
#include "broker/protocol/messages/add_offsets_to_txn_response.hpp"
#include "broker/protocol/messages/add_partitions_to_txn_request.hpp"
#include "broker/protocol/messages/add_partitions_to_txn_response.hpp"
#include "broker/protocol/messages/alter_partition_reassignments_request.hpp"
#include "broker/protocol/messages/alter_partition_reassignments_response.hpp"
#include "broker/protocol/messages/create_topics_request.hpp"
#include "broker/protocol/messages/create_topics_response.hpp"
#include "broker/protocol/messages/delete_records_request.hpp"
#include "broker/protocol/messages/delete_records_response.hpp"
#include "broker/protocol/messages/delete_topics_request.hpp"
#include "broker/protocol/messages/delete_topics_response.hpp"
#include "broker/protocol/messages/end_txn_request.hpp"
#include "broker/protocol/messages/end_txn_response.hpp"
#include "broker/protocol/messages/fetch_request.hpp"
#include "broker/protocol/messages/incremental_alter_configs_request.hpp"
#include "broker/protocol/messages/incremental_alter_configs_response.hpp"
#include "broker/protocol/messages/init_producer_id_request.hpp"
#include "broker/protocol/messages/init_producer_id_response.hpp"
#include "broker/protocol/messages/list_offsets_request.hpp"
#include "broker/protocol/messages/list_offsets_response.hpp"
#include "broker/protocol/messages/offset_commit_request.hpp"
#include "broker/protocol/messages/offset_commit_response.hpp"
#include "broker/protocol/messages/offset_fetch_request.hpp"
#include "broker/protocol/messages/offset_fetch_response.hpp"
#include "broker/protocol/messages/produce_response.hpp"
#include "broker/protocol/messages/txn_offset_commit_request.hpp"
#include "broker/protocol/messages/txn_offset_commit_response.hpp"
#include "broker/protocol/messages/update_features_request.hpp"
#include "broker/protocol/messages/update_features_response.hpp"

namespace weir::sim {

using namespace broker;
using namespace broker::protocol;

namespace {

std::optional<base::bytes_view> bytes_of(const std::optional<std::string>& text) {
    return text ? std::optional(base::as_bytes(*text)) : std::nullopt;
}

std::vector<node_id> ids_of(const std::vector<int>& numbers) {
    return {numbers.begin(), numbers.end()};
}

}  // namespace

io::task<void> client::create(topic_plan plan) {
    create_topics_request request{.timeout_ms = 3000};
    auto& topic = request.topics.emplace_back();
    topic = {.name = plan.name, .num_partitions = -1, .replication_factor = -1};
    if (plan.replicas.empty()) {
        topic.num_partitions = plan.partitions;
        topic.replication_factor = static_cast<std::int16_t>(plan.replication_factor);
    }
    for (int index = 0; index < plan.partitions && !plan.replicas.empty(); ++index)
        topic.assignments.push_back({partition_index(index), ids_of(plan.replicas)});
    for (const auto& [name, value] : plan.configs)
        topic.configs.push_back({.name = name, .value = value});
    const auto error_of = [](const auto& response) { return response.topics.at(0).error_code; };
    const auto answer = co_await insist<create_topics_response>(any_broker, request, error_of, 7);
    const auto error = error_of(*answer);
    if (error != error_code::none && error != error_code::topic_already_exists) {
        on_.of.fail(fmt::format("CreateTopics failed with {}", error));
    }
}

io::task<void> client::delete_topic(std::string name) {
    const delete_topics_request request{.topic_names = {name}, .timeout_ms = 3000};
    const auto error_of = [](const auto& response) {
        const auto error = response.responses.at(0).error_code;
        return error == error_code::unknown_topic_or_partition ? error_code::none : error;
    };
    co_await insist<delete_topics_response>(any_broker, request, error_of, 5);
}

io::task<void> client::configure(std::string_view topic, topic_configs changes) {
    incremental_alter_configs_request request;
    auto& resource = request.resources.emplace_back();
    resource.resource_type = std::to_underlying(controller::resource_type::topic);
    resource.resource_name = topic;
    for (const auto& [name, value] : changes)
        resource.configs.push_back({.name = name, .value = value});
    const auto error_of = [](const auto& response) { return response.responses.at(0).error_code; };
    co_await insist<incremental_alter_configs_response>(any_broker, request, error_of, 1);
}

io::task<void> client::reassign(target log, std::vector<int> replicas) {
    alter_partition_reassignments_request request{.timeout_ms = 3000};
    request.topics.push_back({.name = std::string(log.topic)});
    auto& wish = request.topics[0].partitions.emplace_back();
    wish.partition_index = partition_index(log.partition);
    if (!replicas.empty()) wish.replicas = ids_of(replicas);
    co_await insist<alter_partition_reassignments_response>(any_broker, request, top_level_error,
                                                            1);
}

io::task<void> client::use_eligible_replicas(bool is_on) {
    constexpr std::int8_t upgrade = 1;
    constexpr std::int8_t downgrade = 2;
    update_features_request request{.timeout_ms = 3000};
    request.feature_updates.push_back(
        {.feature = "eligible.leader.replicas.version",
         .max_version_level = static_cast<std::int16_t>(is_on ? 1 : 0),
         .upgrade_type = is_on ? upgrade : downgrade});
    co_await insist<update_features_response>(any_broker, request, top_level_error, 2);
}

io::task<void> client::delete_records(target log) {
    delete_records_request request{.timeout_ms = 3000};
    request.topics.push_back({.name = std::string(log.topic)});
    request.topics[0].partitions.push_back({partition_index(log.partition), no_offset});
    const auto answer = co_await insist<delete_records_response>(log, request, partition_error, 2);
    if (partition_error(*answer) != error_code::none) co_return;
    on_.judge.confirm_deletion(log.directory(), answer->topics[0].partitions[0].low_watermark);
}

io::task<producer> client::init_producer(std::optional<std::string> transactional_id) {
    const init_producer_id_request request{.transactional_id = transactional_id,
                                           .transaction_timeout_ms = 10'000};
    const auto answer = co_await insist<init_producer_id_response>(
        transactional_id ? transaction_coordinator : any_broker, request, top_level_error, 5);
    if (answer->error_code != error_code::none) {
        on_.of.fail(fmt::format("InitProducerId failed with {}", error_name(answer->error_code)));
    }
    co_return producer{.id = answer->producer_id,
                       .epoch = answer->producer_epoch,
                       .transactional_id = std::move(transactional_id)};
}

base::bytes client::batch_of(const producer& as, const record& what) {
    batch_builder builder;
    builder.add(on_.home.wall_ms(), bytes_of(what.key), bytes_of(what.value));
    return builder.finish({.producer_id = as.id,
                           .producer_epoch = as.epoch,
                           .base_sequence = what.sequence,
                           .transactional = as.transactional_id.has_value()});
}

produce_request client::request_for(const producer& as, target to, base::bytes& batch) {
    produce_request request{
        .transactional_id = as.transactional_id, .acks = -1, .timeout_ms = 3000};
    request.topic_data.push_back({.name = std::string(to.topic)});
    request.topic_data[0].partition_data.push_back(
        {.index = partition_index(to.partition), .records = {.present = true, .memory = batch}});
    return request;
}

io::task<error_code> client::produce(producer as, target to, record what) {
    auto batch = batch_of(as, what);
    const auto request = request_for(as, to, batch);
    const auto error_of = [](const auto& response) {
        return response.responses.at(0).partition_responses.at(0).error_code;
    };
    const auto answer =
        co_await insist<produce_response>(to, request, error_of, as.is_classic ? 11 : 12);
    const auto& result = answer->responses[0].partition_responses[0];
    if (result.error_code != error_code::none && !as.transactional_id) {
        on_.of.fail(fmt::format("{}: Produce failed with {}", to.directory(), result.error_code));
    }
    // The referee knows these topics by their ids, and the client does not.
    if (result.error_code == error_code::none && !to.topic.starts_with(recreated_prefix)) {
        on_.judge.confirm(to.directory(), result.base_offset, batch_view::unchecked(batch).crc());
    }
    co_return result.error_code;
}

io::task<client::fetched> client::fetch(target to, target log, offset from) {
    fetch_request request{.max_wait_ms = 2000, .min_bytes = 1, .isolation_level = 1};
    if (to == any_broker) request.rack_id = "any";
    request.topics.push_back({.topic = std::string(log.topic)});
    request.topics[0].partitions.push_back({.partition = partition_index(log.partition),
                                            .fetch_offset = from,
                                            .partition_max_bytes = 100'000});
    const auto error_of = [](const auto& response) {
        return response.responses.at(0).partitions.at(0).error_code;
    };
    co_return co_await insist<fetch_response>(to, request, error_of, 12);
}

io::task<offset> client::high_watermark(target log) {
    list_offsets_request request{.replica_id = no_node};
    request.topics.push_back({.name = std::string(log.topic)});
    request.topics[0].partitions.push_back(
        {.partition_index = partition_index(log.partition), .timestamp = -1});
    const auto& known = on_.judge.history_of(log.directory());
    const auto committed_before = known.end;
    const auto answer = co_await insist<list_offsets_response>(log, request, partition_error, 7);
    const auto& found = answer->topics[0].partitions[0];
    // KIP-207. A leader that has been replaced answers until it learns of that.
    if (found.leader_epoch == known.newest_epoch() && found.offset < committed_before) {
        on_.of.fail(fmt::format("{}: ListOffsets returns {}, but {} was committed", known.name,
                                found.offset, committed_before));
    }
    co_return found.offset;
}

io::task<error_code> client::add_partition(producer as, target log) {
    add_partitions_to_txn_request request{.v3_and_below_transactional_id = *as.transactional_id,
                                          .v3_and_below_producer_id = as.id,
                                          .v3_and_below_producer_epoch = as.epoch.value()};
    request.v3_and_below_topics.push_back(
        {.name = std::string(log.topic), .partitions = {partition_index(log.partition)}});
    const auto error_of = [](const auto& response) {
        const auto& result =
            response.results_by_topic_v3_and_below.at(0).results_by_partition.at(0);
        return static_cast<error_code>(result.partition_error_code);
    };
    const auto answer = co_await insist<add_partitions_to_txn_response>(transaction_coordinator,
                                                                        request, error_of, 3);
    co_return error_of(*answer);
}

io::task<error_code> client::add_group(producer as) {
    const add_offsets_to_txn_request request{.transactional_id = *as.transactional_id,
                                             .producer_id = as.id,
                                             .producer_epoch = as.epoch,
                                             .group_id = *as.transactional_id};
    const auto answer = co_await insist<add_offsets_to_txn_response>(transaction_coordinator,
                                                                     request, top_level_error, 3);
    co_return answer->error_code;
}

io::task<std::optional<producer>> client::end_transaction(producer as, bool commits) {
    const end_txn_request request{.transactional_id = *as.transactional_id,
                                  .producer_id = as.id,
                                  .producer_epoch = as.epoch,
                                  .committed = commits};
    const auto answer = co_await insist<end_txn_response>(transaction_coordinator, request,
                                                          top_level_error, as.is_classic ? 3 : 5);
    if (answer->error_code != error_code::none) co_return std::nullopt;
    if (as.is_classic) co_return as;
    as.id = answer->producer_id;
    as.epoch = answer->producer_epoch;
    co_return as;
}

io::task<error_code> client::commit_in_transaction(producer as, offset position) {
    txn_offset_commit_request request{.transactional_id = *as.transactional_id,
                                      .group_id = *as.transactional_id,
                                      .producer_id = as.id,
                                      .producer_epoch = as.epoch};
    request.topics.push_back({.name = std::string(plain_topic)});
    request.topics[0].partitions.push_back({.committed_offset = position});
    const auto answer = co_await insist<txn_offset_commit_response>(
        group_coordinator, request, partition_error, as.is_classic ? 3 : 5);
    co_return partition_error(*answer);
}

io::task<error_code> client::commit(group_member as, offset position, int partition) {
    offset_commit_request request{
        .group_id = as.group, .generation_id_or_member_epoch = as.generation, .member_id = as.id};
    request.topics.push_back({.name = std::string(plain_topic)});
    request.topics[0].partitions.push_back({partition_index(partition), position});
    const auto answer =
        co_await insist<offset_commit_response>(group_coordinator, request, partition_error, 9);
    co_return partition_error(*answer);
}

io::task<offset> client::committed(std::string group, int partition) {
    offset_fetch_request request{.group_id = group, .require_stable = true};
    request.topics->push_back(
        {.name = std::string(plain_topic), .partition_indexes = {partition_index(partition)}});
    const auto error_of = [](const auto& response) {
        return response.topics.empty() ? response.error_code : partition_error(response);
    };
    const auto answer =
        co_await insist<offset_fetch_response>(group_coordinator, request, error_of, 7);
    co_return answer->topics.at(0).partitions.at(0).committed_offset;
}

}  // namespace weir::sim
