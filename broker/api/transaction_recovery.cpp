#include "broker/api/transaction_recovery.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "base/log.hpp"
#include "broker/api/transaction_access.hpp"
#include "broker/coordinator/transaction_traces.hpp"

namespace weir::broker::api {
namespace {

using namespace coordinator::transaction;
using coordinator::open_parts;

// How long the start of a node waits for the end of one transaction.
constexpr auto end_wait = std::chrono::seconds(10);
constexpr auto load_poll = std::chrono::milliseconds(1);

using transactions_by_id = std::map<std::string, transaction>;

// Runs on each shard: the transactions that are not over, and the newest of producers in `open`.
void find_known(coordinator::transaction_service& transactions, const open_parts& open,
                transactions_by_id& into) {
    for (const auto& coordinator : transactions.all()) {
        if (!coordinator->was_sole_replica()) continue;
        const auto& core = coordinator->core();
        for (const auto& each : core.list()) {
            const auto* known = core.find(each.transactional_id);
            const bool is_over = known->state != transaction_state::ongoing &&
                                 !known->is_preparing() &&
                                 !open.contains({known->producer.id, known->producer.epoch});
            if (!is_over) into.emplace(each.transactional_id, *known);
        }
    }
}

template <class Look>
io::task<void> on_each_shard(services& node, Look look) {
    for (const auto& each : node.shards) {
        auto here = [&look, &each] { look(each); };
        co_await io::submit<decltype(here)>(node.shard, *each.shard, std::move(here));
    }
}

io::task<void> wait_for_loads(services& node) {
    for (bool is_loading = true; is_loading;) {
        is_loading = false;
        auto looking = on_each_shard(
            node, [&](const shard_ref& each) { is_loading |= each.transactions->is_loading(); });
        co_await std::move(looking);
        if (is_loading) co_await io::sleep_until(node.shard, node.shard.now() + load_poll);
    }
}

io::task<transactions_by_id> known_transactions(services& node, const open_parts& open) {
    transactions_by_id known;
    auto looking = on_each_shard(
        node, [&](const shard_ref& each) { find_known(*each.transactions, open, known); });
    co_await std::move(looking);
    co_return known;
}

io::task<bool> has_any_marker(services& node, const transaction& of) {
    for (const auto& each : of.partitions) {
        const auto* topic = node.image().topic(each.topic);
        if (!topic || !node.image().partition(topic->id, each.partition)) continue;
        auto look = [&of](const replication::partition_ref& partition) {
            return coordinator::has_marker(partition, of);
        };
        if (co_await on_partition(node, topic->id, each.partition, std::move(look))) co_return true;
    }
    co_return false;
}

io::task<void> finish_recovered_commit(services& node, std::string id, const transaction& of) {
    base::log_info("transaction {}: resuming a commit that was interrupted by a crash", id);
    auto ending = ask_to_end(node, {.transactional_id = id,
                                    .producer = of.producer,
                                    .commits = true,
                                    .client_version = of.client_version});
    const auto answer = co_await std::move(ending);
    const auto error = answer ? answer->error : answer.error();
    if (error != error_code::none)
        base::log_error("transaction {}: could not resume the commit: {}", id, error);
}

io::task<void> adopt(services& node, std::string id, const transaction& known,
                     std::vector<topic_partition> parts) {
    if (known.state == transaction_state::ongoing) {
        std::erase_if(parts, [&](const auto& each) { return known.partitions.contains(each); });
    }
    if (parts.empty()) co_return;
    base::log_info("transaction {}: recovering {} partitions that it wrote to before the crash", id,
                   parts.size());
    auto asking = ask_to_add(node,
                             {.transactional_id = id,
                              .producer = known.producer,
                              .partitions = std::move(parts),
                              .client_version = version_with_epochs},
                             joining::added);
    const auto answer = co_await std::move(asking);
    const auto error = answer ? answer->error : answer.error();
    if (error != error_code::none) base::log_error("transaction {}: {}", id, error);
}

}  // namespace

io::task<void> recover_transactions(services& node) {
    co_await wait_for_loads(node);
    open_parts open;
    auto looking = on_each_shard(
        node, [&open](const shard_ref& each) { coordinator::find_open(*each.replicas, open); });
    co_await std::move(looking);
    auto reading = known_transactions(node, open);
    const auto before = co_await std::move(reading);
    for (const auto& [id, known] : before) {
        const bool may_be_decided = known.state == transaction_state::ongoing && known.has_epochs();
        if (may_be_decided && co_await has_any_marker(node, known)) {
            co_await finish_recovered_commit(node, id, known);
        }
        // Those that have ended make room for the next of their producers, which may be `open`.
        co_await wait_for_end(node, id, node.shard.now() + end_wait);
    }
    if (open.empty()) co_return;
    auto again = known_transactions(node, open);
    // GCC 16 crashes at a co_await in the range of a loop.
    const auto after = co_await std::move(again);
    for (const auto& [id, known] : after) {
        const auto found = open.find({known.producer.id, known.producer.epoch});
        if (found != open.end() && !known.is_preparing()) {
            co_await adopt(node, id, known, found->second);
        }
    }
}

}  // namespace weir::broker::api
