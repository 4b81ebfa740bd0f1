// The workloads with transactions: in version 2, and in version 1 with offsets of a group.
#include "broker/protocol/messages/add_offsets_to_txn_request.hpp"
#include "broker/protocol/messages/add_offsets_to_txn_response.hpp"
#include "broker/protocol/messages/add_partitions_to_txn_request.hpp"
#include "broker/protocol/messages/add_partitions_to_txn_response.hpp"
#include "broker/protocol/messages/end_txn_request.hpp"
#include "broker/protocol/messages/end_txn_response.hpp"
#include "broker/protocol/messages/offset_fetch_request.hpp"
#include "broker/protocol/messages/offset_fetch_response.hpp"
#include "broker/protocol/messages/txn_offset_commit_request.hpp"
#include "broker/protocol/messages/txn_offset_commit_response.hpp"
#include "tests/sim/clients.hpp"

namespace weir::sim {

using namespace broker;
using namespace broker::protocol;

namespace {

constexpr const char* classic_id = "classic";  // of the producer and of its group
constexpr std::int16_t last_classic_produce = 11;
constexpr auto top_level_error = [](const auto& response) { return response.error_code; };
constexpr auto partition_error = [](const auto& response) {
    return response.topics.at(0).partitions.at(0).error_code;
};

}  // namespace

// Returns the producer for the next transaction; nothing if this one has failed.
io::task<std::optional<clients::producer>> clients::end_transaction(session& via, producer as,
                                                                    std::string name) {
    const end_txn_request request{.transactional_id = *as.transactional_id,
                                  .producer_id = as.id,
                                  .producer_epoch = as.epoch,
                                  .committed = world_.chance(75)};
    auto& is_committed = transactions_.at(name).is_committed;
    if (request.committed) is_committed.reset();
    const std::int16_t version = as.produce_version == last_classic_produce ? 3 : 5;
    const auto ended = co_await via.insist<end_txn_response>(transaction_coordinator, request,
                                                             top_level_error, version);
    if (ended->error_code != error_code::none) co_return std::nullopt;
    is_committed = request.committed;
    as.id = ended->producer_id;
    as.epoch = ended->producer_epoch;
    co_return as;
}

io::task<void> clients::run_transactions() {
    session via(host_);
    std::optional<producer> as;
    for (bool is_last = false; !is_last || !as;) {
        is_last = co_await rest() || co_await rest();
        if (!as) as = co_await init_producer(via, "sim");
        const auto name = std::to_string(transactions_.size());
        const auto logs =
            transactions_[name].logs = {leader_of(plain_topic, 0), leader_of(plain_topic, 1)};
        const record only{.value = name, .sequence = 0};
        auto error = co_await produce(via, *as, logs[0], only);
        if (error == error_code::none) error = co_await produce(via, *as, logs[1], only);
        // Sometimes the client dies, and its successor must abort the transaction.
        if (error != error_code::none || world_.chance(5)) {
            as.reset();
        } else {
            as = co_await end_transaction(via, *as, name);
        }
    }
    co_await via.stop();
}

io::task<bool> clients::write_classic(session& via, producer as, std::string name) {
    const auto logs = transactions_[name].logs = {leader_of(keyed_topic), leader_of(trimmed_topic)};
    const auto error_of = [](const auto& response) {
        const auto& result =
            response.results_by_topic_v3_and_below.at(0).results_by_partition.at(0);
        return static_cast<error_code>(result.partition_error_code);
    };
    const record only{
        .key = std::to_string(world_.random().below(8)), .value = name, .sequence = 0};
    for (const auto& each : logs) {
        add_partitions_to_txn_request request{.v3_and_below_transactional_id = classic_id,
                                              .v3_and_below_producer_id = as.id,
                                              .v3_and_below_producer_epoch = as.epoch.value()};
        request.v3_and_below_topics.push_back(
            {.name = std::string(each.topic), .partitions = {partition_index(0)}});
        const auto added = co_await via.insist<add_partitions_to_txn_response>(
            transaction_coordinator, request, error_of, 3);
        if (error_of(*added) != error_code::none) co_return false;
        if (co_await produce(via, as, each, only) != error_code::none) co_return false;
    }
    co_return true;
}

io::task<bool> clients::commit_classic_offset(session& via, producer as, offset position) {
    const add_offsets_to_txn_request add{.transactional_id = classic_id,
                                         .producer_id = as.id,
                                         .producer_epoch = as.epoch,
                                         .group_id = classic_id};
    const auto added = co_await via.insist<add_offsets_to_txn_response>(transaction_coordinator,
                                                                        add, top_level_error, 3);
    if (added->error_code != error_code::none) co_return false;
    txn_offset_commit_request commit{.transactional_id = classic_id,
                                     .group_id = classic_id,
                                     .producer_id = as.id,
                                     .producer_epoch = as.epoch};
    commit.topics.push_back({.name = std::string(plain_topic)});
    commit.topics[0].partitions.push_back({.committed_offset = position});
    const auto stored = co_await via.insist<txn_offset_commit_response>(group_coordinator, commit,
                                                                        partition_error, 3);
    co_return partition_error(*stored) == error_code::none;
}

io::task<void> clients::check_classic_offset(session& via, std::set<offset> possible) {
    offset_fetch_request fetch{.group_id = classic_id, .require_stable = true};
    fetch.topics->push_back(
        {.name = std::string(plain_topic), .partition_indexes = {partition_index(0)}});
    const auto error_of = [](const auto& response) {
        return response.topics.empty() ? response.error_code : partition_error(response);
    };
    // A coordinator that has been replaced answers reads until it learns of that.
    for (const auto limit = world_.now() + 30s;; via.forget()) {
        const auto read =
            co_await via.insist<offset_fetch_response>(group_coordinator, fetch, error_of, 7);
        const auto found = read->topics.at(0).partitions.at(0).committed_offset;
        if (possible.contains(found)) break;
        if (world_.now() > limit) {
            world_.fail(fmt::format("offset {} is not that of the last transaction", found));
        }
        co_await rest();
    }
}

// In version 1 a late request can end the next transaction of its epoch, so each gets a new epoch.
io::task<void> clients::run_classic_transactions() {
    session via(host_);
    std::set<offset> possible = {no_offset};  // the last committed offset, and later ones in doubt
    offset position;
    for (bool is_done = false; !is_done;) {
        const bool is_last = co_await rest() || co_await rest();
        auto as = co_await init_producer(via, classic_id);
        as.produce_version = last_classic_produce;
        const auto name = std::to_string(transactions_.size());
        position = position + 1;
        if (!co_await write_classic(via, as, name)) continue;
        if (!co_await commit_classic_offset(via, as, position) || world_.chance(5)) continue;
        is_done = (co_await end_transaction(via, as, name)).has_value() && is_last;
        const auto is_committed = transactions_.at(name).is_committed;
        if (is_committed.value_or(false)) possible.clear();
        if (is_committed.value_or(true)) possible.insert(position);
    }
    co_await check_classic_offset(via, possible);
    co_await via.stop();
}

void clients::check_transactions() {
    std::map<std::string, std::set<std::string>> visible;  // the values in each log
    for (const auto& [name, each] : transactions_) {
        std::size_t count = 0;
        bool is_known = true;
        for (const auto& log : each.logs) {
            const auto& history = referee_.history_of(log.directory());
            const auto [values, is_added] = visible.try_emplace(history.name);
            for (const auto at : is_added ? history.visible() : std::vector<offset>())
                values->second.insert(history.batches.at(at).value.value_or(""));
            count += values->second.count(name);
            is_known = is_known && !history.has_holes;
        }
        const auto wanted = each.is_committed.value_or(count > 0) ? each.logs.size() : 0;
        if (count == wanted || !is_known) continue;
        world_.fail(
            fmt::format("transaction {} is visible in {} of {} partitions, which is not "
                        "what its client was told",
                        name, count, each.logs.size()));
    }
}

}  // namespace weir::sim
