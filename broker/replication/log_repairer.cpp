#include "broker/replication/log_repairer.hpp"

#include "base/log.hpp"
#include "broker/protocol/messages/fetch_request.hpp"
#include "broker/protocol/messages/fetch_response.hpp"

namespace weir::broker::replication {
namespace {

constexpr auto repair_retry_after = std::chrono::seconds(2);
constexpr auto repair_call_time_max = std::chrono::seconds(5);
constexpr std::int32_t copy_bytes = 256 * 1024;
constexpr std::int16_t first_version_with_ids = 13;

}  // namespace

io::task<void> log_repairer::stop() {
    is_stopping_ = true;
    replicas_.context().has_work.notify_all();
    co_await links_.stop();
    co_await tasks_.join();
}

io::task<void> log_repairer::run() {
    auto& context = replicas_.context();
    for (io::time_point due; !is_stopping_;) {
        if (context.to_repair.empty()) {
            co_await context.has_work.wait();
        } else if (home_.now() < due) {
            (void)co_await context.has_work.wait_until(due);
        } else {
            for (const auto& key : std::exchange(context.to_repair, {})) {
                if (co_await repair(replicas_.find(key.topic, key.index))) continue;
                context.to_repair.push_back(key);
                due = home_.now() + repair_retry_after;
            }
        }
    }
}

// False if it has to be tried again.
io::task<bool> log_repairer::repair(partition_ref replica) {
    if (!replica || !replica->damage()) co_return true;
    const auto& log = replica->log();
    const auto at = std::max(*replica->damage(), log.start_offset());
    // Retention, compaction or a truncation may have removed the batch.
    if (!replica->log().find_damage(at)) {
        replica->repaired(at);
        co_return true;
    }
    const auto* state = replicas_.image().partition(replica->id(), replica->index());
    for (const auto peer : state ? state->replicas : controller::node_list()) {
        if (peer != replicas_.self() && co_await copy_from(peer, replica)) co_return true;
    }
    co_return false;
}

io::task<bool> log_repairer::copy_from(node_id peer, partition_ref replica) {
    const auto address = address_of(replicas_.image(), peer, listener_);
    if (!address) co_return false;
    const auto at = *replica->damage();
    protocol::fetch_request request;
    request.max_bytes = copy_bytes;
    request.rack_id = "weir-repair";  // followers serve only consumers that name a rack
    request.topics.emplace_back().topic_id = replica->id();
    request.topics.front().partitions.push_back(
        {.partition = replica->index(), .fetch_offset = at, .partition_max_bytes = copy_bytes});
    auto calling = links_.to(peer).call<protocol::fetch_response>(
        *address, request,
        {.deadline = home_.now() + repair_call_time_max,
         .versions = {.min = first_version_with_ids}});
    const auto response = co_await std::move(calling);
    if (!response || response->body.responses.empty() || replica->is_closed()) co_return false;
    const auto& answers = response->body.responses.front().partitions;
    if (answers.empty()) co_return false;
    const auto end = replica->log().repair(at, answers.front().records.memory);
    if (!end) replica->flush_failed(end.error());
    if (!end || *end == at) co_return !end;
    base::log_info("{}: repaired offset {} with the batch of broker {}", replica->log().directory(),
                   at, peer);
    replica->repaired(*end);
    co_return true;
}

}  // namespace weir::broker::replication
