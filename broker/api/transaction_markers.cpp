// Writing the markers of a decided transaction to its partitions (KIP-98).
#include <map>
#include <vector>

#include "base/log.hpp"
#include "broker/api/transaction_access.hpp"

namespace weir::broker::api {
namespace {

using namespace coordinator::transaction;

// How long a marker may take to become durable.
constexpr auto commit_deadline = std::chrono::seconds(30);

struct appended_marker {
    error_code error = error_code::unknown_topic_or_partition;
    const shard_ref* here = nullptr;
    replication::partition_ref where;
    replication::commit_point end;  // of the partition, with the marker
};

// Offsets of a transaction count from now on.
void end_for_group(const shard_ref& here, const replication::partition& partition,
                   const log::marker_wish& wish) {
    if (partition.topic() != coordinator::offsets_topic) return;
    here.groups->end_transaction(partition.index(), wish.producer, wish.marker.commits);
}

// These run on the partition's shard.
appended_marker append_marker(const shard_ref& here, const topic_id& topic, partition_index index,
                              const log::marker_wish& wish, bool is_decided) {
    const auto partition = here.replicas->find(topic, index);
    const auto error = check_leader(partition);
    if (error != error_code::none) return {.error = error};
    if (!partition->has_enough_replicas()) return {.error = error_code::not_enough_replicas};
    const auto done = partition->append_marker(wish, is_decided);
    if (!done) return {.error = done.error().code};
    here.replicas->appended(partition);
    if (is_decided) end_for_group(here, *partition, wish);
    return {.error = error_code::none,
            .here = &here,
            .where = partition,
            .end = partition->point_at(done->last_offset + 1)};
}

io::task<error_code> wait_for(const appended_marker& marker, io::time_point deadline,
                              const log::marker_wish& wish, bool is_decided) {
    auto waiting = marker.where->wait_committed(marker.end, deadline);
    const auto error = co_await std::move(waiting);
    if (error == error_code::none && !is_decided) end_for_group(*marker.here, *marker.where, wish);
    co_return error;
}

// A newer epoch or coordinator has written there: the transaction is decided already.
bool is_late(error_code error) {
    return error == error_code::invalid_producer_epoch ||
           error == error_code::transaction_coordinator_fenced;
}

io::task<void> collect_failed(io::task<std::vector<error_code>> marking,
                              const std::vector<topic_partition>& partitions,
                              const marker_work& work, std::vector<topic_partition>& into) {
    const auto errors = co_await std::move(marking);
    for (std::size_t at = 0; at < errors.size(); ++at) {
        if (errors[at] == error_code::none) continue;
        if (!is_late(errors[at])) {
            into.push_back(partitions[at]);
            continue;
        }
        base::log_warn(
            "transaction {}: partition {}-{} already has a newer marker than that of producer {}, "
            "epoch {}",
            work.transactional_id, partitions[at].topic, partitions[at].partition, work.producer.id,
            work.producer.epoch);
    }
}

}  // namespace

io::task<std::vector<error_code>> mark_partitions(services& node,
                                                  const std::vector<topic_partition>& partitions,
                                                  log::marker_wish wish, bool is_decided) {
    std::vector<appended_marker> markers(partitions.size());
    for (std::size_t at = 0; at < partitions.size(); ++at) {
        const auto& [name, index] = partitions[at];
        const auto* topic = node.image().topic(name);
        if (!topic || !node.image().partition(topic->id, index)) continue;
        const auto& target = node.shard_of(topic->id, index);
        auto append = [&, id = topic->id, number = index] {
            return append_marker(target, id, number, wish, is_decided);
        };
        markers[at] =
            co_await io::submit<decltype(append)>(node.shard, *target.shard, std::move(append));
    }
    const auto deadline = node.shard.now() + commit_deadline;
    std::vector<error_code> errors;
    for (const auto& each : markers) {
        auto error = each.error;
        if (error == error_code::none) {
            auto waiting = wait_for(each, deadline, wish, is_decided);
            error = co_await io::run_on(node.shard, *each.here->shard, std::move(waiting));
        }
        errors.push_back(error);
    }
    co_return errors;
}

io::task<std::vector<topic_partition>> write_markers(services& node, marker_work work,
                                                     std::int32_t coordinator_epoch) {
    const log::marker_wish wish{
        .producer = work.producer.id,
        .epoch = work.producer.epoch,
        .marker = {.commits = work.commits, .coordinator_epoch = coordinator_epoch},
        .above_epoch = work.above_epoch};
    std::map<node_id, std::vector<topic_partition>> by_leader;
    for (auto& each : work.partitions) {
        const auto* topic = node.image().topic(each.topic);
        // What was deleted needs no marker.
        const auto* state = topic ? node.image().partition(topic->id, each.partition) : nullptr;
        if (state) by_leader[state->leader].push_back(std::move(each));
    }
    std::vector<topic_partition> left;
    io::task_group calls(node.shard);
    for (const auto& [leader, partitions] : by_leader) {
        auto marking = leader == node.self
                           ? mark_partitions(node, partitions, wish, work.is_decided)
                           : mark_remotely(node, leader, partitions, wish);
        calls.spawn(collect_failed(std::move(marking), partitions, work, left));
    }
    co_await calls.join();
    co_return left;
}

}  // namespace weir::broker::api
