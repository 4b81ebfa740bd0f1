// The workloads that delete records and topics, move replicas and change settings.
#include "broker/protocol/batch_builder.hpp"
#include "broker/protocol/messages/alter_partition_reassignments_request.hpp"
#include "broker/protocol/messages/alter_partition_reassignments_response.hpp"
#include "broker/protocol/messages/delete_records_request.hpp"
#include "broker/protocol/messages/delete_records_response.hpp"
#include "broker/protocol/messages/delete_topics_request.hpp"
#include "broker/protocol/messages/delete_topics_response.hpp"
#include "broker/protocol/messages/incremental_alter_configs_request.hpp"
#include "broker/protocol/messages/incremental_alter_configs_response.hpp"
#include "broker/protocol/messages/produce_request.hpp"
#include "broker/protocol/messages/produce_response.hpp"
#include "broker/protocol/messages/update_features_request.hpp"
#include "broker/protocol/messages/update_features_response.hpp"
#include "tests/sim/clients.hpp"

namespace weir::sim {

using namespace broker;
using namespace broker::protocol;

namespace {

constexpr std::size_t topic_name_max = 249;

}  // namespace

io::task<void> clients::begin_changes(session& via) {
    if (options_.deletes) {
        const topic_configs keyed = {{"cleanup.policy", "compact"},
                                     {"segment.ms", "1000"},
                                     {"delete.retention.ms", "500"},
                                     {"min.cleanable.dirty.ratio", "0.01"},
                                     {"file.delete.delay.ms", "0"}};
        const topic_configs trimmed = {
            {"segment.ms", "1500"}, {"retention.ms", "12000"}, {"file.delete.delay.ms", "0"}};
        co_await create(via, keyed_topic, 1, keyed);
        co_await create(via, trimmed_topic, 1, trimmed);
        tasks_.spawn(run_keyed_writes());
        tasks_.spawn(run_record_deletions());
        tasks_.spawn(run_topic_deletions());
        tasks_.spawn(run_classic_transactions());
    }
    if (options_.reassigns) tasks_.spawn(run_reassignments());
    if (options_.changes_configs) tasks_.spawn(run_config_changes());
    if (options_.changes_features) tasks_.spawn(run_feature_changes());
}

io::task<void> clients::run_reassignments() {
    session via(host_);
    constexpr std::array all = {leader_of(plain_topic, 0),       leader_of(plain_topic, 1),
                                leader_of(plain_topic, 1),       leader_of(keyed_topic),
                                leader_of(trimmed_topic),        leader_of("__consumer_offsets"),
                                leader_of("__transaction_state")};
    const auto error_of = [](const auto& response) { return response.error_code; };
    for (auto moved = all.front(); !is_finishing_;) {
        co_await io::sleep_until(host_.home, world_.now() + world_.between(0s, 6s));
        auto replicas = options_.brokers;
        for (std::size_t index = 1; index < replicas.size(); ++index)
            std::swap(replicas[index], replicas[world_.random().below(index + 1)]);
        replicas.resize(world_.chance(70) ? 3 : 2);
        // With the same partition again, it may replace a reassignment that is under way.
        if (world_.chance(50)) moved = all.at(world_.random().below(all.size()));
        alter_partition_reassignments_request request{.timeout_ms = 3000};
        request.topics.push_back({.name = std::string(moved.topic)});
        auto& wish = request.topics[0].partitions.emplace_back();
        wish.partition_index = partition_index(moved.partition);
        if (world_.chance(80)) wish.replicas = replicas;  // else it cancels
        co_await via.insist<alter_partition_reassignments_response>(any_broker, request, error_of,
                                                                    1);
    }
    co_await via.stop();
}

// A deleted key is never written again, so that an old value that returns stays visible.
io::task<void> clients::run_keyed_writes() {
    session via(host_);
    const auto as = co_await init_producer(via, std::nullopt);
    std::array<int, 6> generations{};
    record next{.sequence = 0};
    for (bool is_last = false; !is_last; ++next.sequence) {
        is_last = co_await rest();
        const auto slot = world_.random().below(generations.size());
        next.key = fmt::format("{}.{}", slot, generations.at(slot));
        next.value = "x";
        if (world_.chance(30)) {
            next.value.reset();
            ++generations.at(slot);
        }
        (void)co_await produce(via, as, leader_of(keyed_topic), next);
    }
    co_await via.stop();
}

io::task<void> clients::run_record_deletions() {
    session via(host_);
    const auto log = leader_of(trimmed_topic);
    const producer plain;
    const record next{.value = "x"};
    delete_records_request request{.timeout_ms = 3000};
    request.topics.push_back({.name = std::string(log.topic)});
    request.topics[0].partitions.push_back({.offset = no_offset});  // up to the high watermark
    const auto error_of = [](const auto& response) {
        return response.topics.at(0).partitions.at(0).error_code;
    };
    for (bool is_last = false; !is_last;) {
        is_last = co_await rest();
        (void)co_await produce(via, plain, log, next);
        if (!world_.chance(10)) continue;
        const auto answer = co_await via.insist<delete_records_response>(log, request, error_of, 2);
        if (error_of(*answer) != error_code::none) continue;
        referee_.confirm_deletion(log.directory(), answer->topics[0].partitions[0].low_watermark);
    }
    co_await via.stop();
}

// A request that has timed out may delete the next topic of this name, so no write has to succeed.
io::task<void> clients::run_topic_deletions() {
    session via(host_);
    std::string name(recreated_prefix);
    if (world_.chance(25)) name.resize(topic_name_max, 'x');
    batch_builder builder;
    builder.add(host_.home.wall_ms(), std::nullopt, base::as_bytes("x"));
    auto batch = builder.finish({});
    produce_request write{.acks = -1, .timeout_ms = 3000};
    write.topic_data.push_back({.name = name});
    write.topic_data[0].partition_data.push_back({.records = {.present = true, .memory = batch}});
    const delete_topics_request removal{.topic_names = {name}, .timeout_ms = 3000};
    const auto error_of = [](const auto& response) {
        const auto error = response.responses.at(0).error_code;
        return error == error_code::unknown_topic_or_partition ? error_code::none : error;
    };
    const topic_configs defaults;
    for (;; via.forget()) {
        co_await create(via, name, 1, defaults);
        for (auto left = world_.random().below(16); left > 0 && !co_await rest(); --left)
            co_await via.attempt<produce_response>(leader_of(name), write, 12);
        if (is_finishing_) break;
        co_await via.insist<delete_topics_response>(any_broker, removal, error_of, 5);
    }
    co_await via.stop();
}

io::task<void> clients::run_config_changes() {
    session via(host_);
    const auto error_of = [](const auto& response) { return response.responses.at(0).error_code; };
    while (!is_finishing_) {
        co_await io::sleep_until(host_.home, world_.now() + world_.between(0s, 6s));
        incremental_alter_configs_request request;
        auto& change = request.resources.emplace_back();
        change.resource_type = std::to_underlying(controller::resource_type::topic);
        if (options_.deletes && world_.chance(40)) {
            change.resource_name = keyed_topic;
            change.configs.push_back(
                {.name = "cleanup.policy", .value = world_.chance(60) ? "compact" : "delete"});
        } else {
            change.resource_name = plain_topic;
            const int minimum = options_.min_isr + (world_.chance(30) ? 1 : 0);
            change.configs.push_back(
                {.name = "min.insync.replicas", .value = std::to_string(minimum)});
        }
        co_await via.insist<incremental_alter_configs_response>(any_broker, request, error_of, 1);
    }
    co_await via.stop();
}

io::task<void> clients::run_feature_changes() {
    constexpr std::int8_t upgrade = 1;
    constexpr std::int8_t downgrade = 2;
    session via(host_);
    const auto error_of = [](const auto& response) { return response.error_code; };
    for (bool is_raised = false; !is_finishing_; is_raised = !is_raised) {
        update_features_request request{.timeout_ms = 3000};
        request.feature_updates.push_back(
            {.feature = "eligible.leader.replicas.version",
             .max_version_level = static_cast<std::int16_t>(is_raised ? 1 : 0),
             .upgrade_type = is_raised ? upgrade : downgrade});
        co_await via.insist<update_features_response>(any_broker, request, error_of, 2);
        co_await io::sleep_until(host_.home, world_.now() + world_.between(0s, 25s));
    }
    co_await via.stop();
}

}  // namespace weir::sim
