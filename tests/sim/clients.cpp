#include "tests/sim/clients.hpp"

#include "broker/protocol/batch_builder.hpp"
#include "broker/protocol/messages/create_topics_request.hpp"
#include "broker/protocol/messages/create_topics_response.hpp"
#include "broker/protocol/messages/fetch_request.hpp"
#include "broker/protocol/messages/fetch_response.hpp"
#include "broker/protocol/messages/init_producer_id_request.hpp"
#include "broker/protocol/messages/init_producer_id_response.hpp"
#include "broker/protocol/messages/offset_commit_request.hpp"
#include "broker/protocol/messages/offset_commit_response.hpp"
#include "broker/protocol/messages/offset_fetch_request.hpp"
#include "broker/protocol/messages/offset_fetch_response.hpp"
#include "broker/protocol/messages/produce_request.hpp"
#include "broker/protocol/messages/produce_response.hpp"

namespace weir::sim {

using namespace broker;
using namespace broker::protocol;

namespace {

constexpr io::duration stale_time_max = 70s;  // longer than all faults of a run

std::optional<base::bytes_view> bytes_of(const std::optional<std::string>& text) {
    return text ? std::optional(base::as_bytes(*text)) : std::nullopt;
}

}  // namespace

clients::clients(world& in, wire& network, referee& judge, workload_options options)
    : world_(in),
      referee_(judge),
      options_(std::move(options)),
      host_(in, network, options_.brokers),
      tasks_(host_.home) {
    host_.home.post([this] { tasks_.spawn(begin()); });
}

io::task<void> clients::begin() {
    session via(host_);
    const topic_configs configs = {{"segment.ms", "7000"}};
    co_await create(via, plain_topic, plain_partitions, configs);
    for (int partition = 0; partition < plain_partitions; ++partition)
        tasks_.spawn(run_producer(partition));
    tasks_.spawn(run_consumer(0));
    tasks_.spawn(run_transactions());
    tasks_.spawn(run_offset_commits());
    co_await begin_changes(via);
    has_begun_ = true;
    co_await via.stop();
}

// Returns whether the next round is the last.
io::task<bool> clients::rest() {
    auto& home = host_.home;
    co_await io::sleep_until(home, home.now() + world_.between(0ms, options_.pause_max));
    co_return is_finishing_;
}

io::task<void> clients::create(session& via, std::string_view topic, int partitions,
                               topic_configs configs) {
    create_topics_request request{.timeout_ms = 3000};
    request.topics.push_back(
        {.name = std::string(topic), .num_partitions = partitions, .replication_factor = 3});
    configs["min.insync.replicas"] = std::to_string(options_.min_isr);
    for (const auto& [name, value] : configs)
        request.topics[0].configs.push_back({.name = name, .value = value});
    const auto error_of = [](const auto& response) { return response.topics.at(0).error_code; };
    const auto answer =
        co_await via.insist<create_topics_response>(any_broker, request, error_of, 7);
    const auto error = error_of(*answer);
    if (error != error_code::none && error != error_code::topic_already_exists) {
        world_.fail(fmt::format("CreateTopics failed with {}", error));
    }
}

io::task<clients::producer> clients::init_producer(session& via,
                                                   std::optional<std::string> transactional_id) {
    const init_producer_id_request request{.transactional_id = transactional_id,
                                           .transaction_timeout_ms = 10'000};
    const auto error_of = [](const auto& response) { return response.error_code; };
    const auto answer = co_await via.insist<init_producer_id_response>(
        transactional_id ? transaction_coordinator : any_broker, request, error_of, 5);
    if (answer->error_code != error_code::none) {
        world_.fail(fmt::format("InitProducerId failed with {}", error_name(answer->error_code)));
    }
    co_return producer{.id = answer->producer_id,
                       .epoch = answer->producer_epoch,
                       .transactional_id = std::move(transactional_id)};
}

io::task<error_code> clients::produce(session& via, producer as, target to, record what) {
    batch_builder builder;
    builder.add(host_.home.wall_ms(), bytes_of(what.key), bytes_of(what.value));
    auto batch = builder.finish({.producer_id = as.id,
                                 .producer_epoch = as.epoch,
                                 .base_sequence = what.sequence,
                                 .transactional = as.transactional_id.has_value()});
    produce_request request{
        .transactional_id = as.transactional_id, .acks = -1, .timeout_ms = 3000};
    request.topic_data.push_back({.name = std::string(to.topic)});
    request.topic_data[0].partition_data.push_back(
        {.index = partition_index(to.partition), .records = {.present = true, .memory = batch}});
    const auto error_of = [](const auto& response) {
        return response.responses.at(0).partition_responses.at(0).error_code;
    };
    const auto answer =
        co_await via.insist<produce_response>(to, request, error_of, as.produce_version);
    const auto& result = answer->responses[0].partition_responses[0];
    if (result.error_code == error_code::none) {
        referee_.confirm(to.directory(), result.base_offset, batch_view::unchecked(batch).crc());
    } else if (!as.transactional_id) {
        world_.fail(fmt::format("{}: Produce failed with {}", to.directory(),
                                error_name(result.error_code)));
    }
    co_return result.error_code;
}

io::task<void> clients::run_producer(int partition) {
    session via(host_);
    const auto as = co_await init_producer(via, std::nullopt);
    auto& sequence = progress_.at(static_cast<std::size_t>(partition));
    for (bool is_last = false; !is_last; ++sequence) {
        is_last = co_await rest();
        const record next{.value = std::string(1 + world_.random().below(600), 'x'),
                          .sequence = sequence};
        (void)co_await produce(via, as, leader_of(plain_topic, partition), next);
    }
    co_await via.stop();
}

io::task<void> clients::run_consumer(int partition) {
    session via(host_);
    const auto from = leader_of(plain_topic, partition);
    fetch_request request{.max_wait_ms = 2000, .min_bytes = 1};
    request.topics.push_back({.topic = std::string(from.topic)});
    auto& wish = request.topics[0].partitions.emplace_back();
    wish = {.partition = partition_index(partition), .partition_max_bytes = 100'000};
    const auto error_of = [](const auto& response) {
        return response.responses.at(0).partitions.at(0).error_code;
    };
    for (bool is_last = false; !is_last;) {
        is_last = co_await rest();
        const auto answer = co_await via.insist<fetch_response>(from, request, error_of, 12);
        if (error_of(*answer) != error_code::none) {
            world_.fail(
                fmt::format("Fetch from {} failed with {}", wish.fetch_offset, error_of(*answer)));
        }
        base::bytes_view left = answer->responses[0].partitions[0].records.memory;
        while (const auto batch = batch_view::parse(left)) {
            referee_.confirm(from.directory(), wish.fetch_offset, batch->crc());
            via.note_epoch(from, batch->partition_leader_epoch());
            wish.fetch_offset = batch->next_offset();
            left = left.subspan(batch->size());
        }
    }
    co_await via.stop();
}

io::task<void> clients::run_offset_commits() {
    session via(host_);
    const std::string topic(plain_topic);
    offset_commit_request commit{.group_id = "sim"};
    commit.topics.push_back({.name = topic});
    auto& position = commit.topics[0].partitions.emplace_back().committed_offset;
    offset_fetch_request fetch{.group_id = "sim"};
    fetch.topics->push_back({.name = topic, .partition_indexes = {partition_index(0)}});
    const auto commit_error = [](const auto& response) {
        return response.topics.at(0).partitions.at(0).error_code;
    };
    const auto fetch_error = [](const auto& response) { return response.error_code; };
    std::set<offset> in_doubt;  // an attempt to commit these may arrive after a later one
    for (bool is_last = false; !is_last;) {
        position = position + 1;
        via.has_doubt = false;
        const auto stored =
            co_await via.insist<offset_commit_response>(group_coordinator, commit, commit_error, 8);
        if (via.has_doubt) in_doubt.insert(position);
        is_last = co_await rest() || co_await rest();
        if (commit_error(*stored) != error_code::none) {
            world_.fail(fmt::format("OffsetCommit failed with {}", commit_error(*stored)));
        }
        // As in Kafka, a coordinator that has been replaced answers reads until it learns of that.
        for (const auto limit = world_.now() + stale_time_max;; via.forget()) {
            const auto read = co_await via.insist<offset_fetch_response>(group_coordinator, fetch,
                                                                         fetch_error, 7);
            const auto found = read->topics.at(0).partitions.at(0).committed_offset;
            if (found == position || in_doubt.contains(found)) break;
            if (world_.now() > limit) {
                world_.fail(fmt::format("the group committed {}, but has {}", position, found));
            }
            co_await rest();
        }
    }
    co_await via.stop();
}

}  // namespace weir::sim
