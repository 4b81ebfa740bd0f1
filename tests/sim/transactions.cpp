// The workload with transactions, in either version of the protocol. Each writes to two partitions
// and commits an offset.
#include "tests/sim/clients.hpp"

namespace weir::sim {

using namespace broker;

io::task<bool> clients::write_transaction(client& via, producer as, std::string name) {
    auto& logs = transactions_[name].logs = {leader_of(plain_topic, 0), leader_of(plain_topic, 1)};
    if (as.is_classic) logs = {leader_of(keyed_topic), leader_of(trimmed_topic)};
    const record only{
        .key = std::to_string(world_.random().below(8)), .value = name, .sequence = 0};
    for (const auto& each : logs) {
        if (as.is_classic && co_await via.add_partition(as, each) != error_code::none) {
            co_return false;
        }
        if (co_await via.produce(as, each, only) != error_code::none) co_return false;
    }
    co_return true;
}

io::task<void> clients::run_transactions(bool is_classic) {
    client via(host_);
    const std::string id = is_classic ? "classic" : "current";
    std::set<offset> possible = {no_offset};  // the last committed offset, and later ones in doubt
    std::optional<producer> next;
    offset position;
    for (bool is_last = false; !is_last || !next;) {
        is_last = co_await rest() || co_await rest();
        // In version 1 a late request can end the next transaction of its epoch.
        if (!next || is_classic) next = co_await via.init_producer(id);
        auto as = *std::exchange(next, std::nullopt);
        as.is_classic = is_classic;
        const auto name = std::to_string(transactions_.size());
        if (!co_await write_transaction(via, as, name)) continue;
        const bool has_offset = is_classic || world_.chance(50);
        position = position + 1;
        if (is_classic && co_await via.add_group(as) != error_code::none) continue;
        if (has_offset && co_await via.commit_in_transaction(as, position) != error_code::none) {
            continue;
        }
        // Sometimes the client dies, and its successor must abort the transaction.
        if (world_.chance(5)) continue;
        const bool commits = world_.chance(75);
        next = co_await via.end_transaction(as, commits);
        if (!commits) continue;
        transactions_.at(name).is_committed = next ? std::optional(true) : std::nullopt;
        if (has_offset && next) possible.clear();
        if (has_offset) possible.insert(position);
    }
    co_await await_offset(via, id, possible);
    co_await via.stop();
}

// Each transaction must be in the history wholly or not at all, as its client was told.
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
