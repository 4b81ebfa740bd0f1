// The workloads that delete records and topics, move replicas and change settings.
#include "broker/protocol/messages/produce_response.hpp"
#include "tests/sim/clients.hpp"

namespace weir::sim {

io::task<void> clients::begin_changes(client& via) {
    if (options_.deletes) {
        const topic_configs keyed = {{"cleanup.policy", "compact"},
                                     {"segment.ms", "1000"},
                                     {"delete.retention.ms", "500"},
                                     {"min.cleanable.dirty.ratio", "0.01"},
                                     {"file.delete.delay.ms", "0"}};
        const topic_configs trimmed = {
            {"segment.ms", "1500"}, {"retention.ms", "12000"}, {"file.delete.delay.ms", "0"}};
        co_await via.create(plan_for(keyed_topic, keyed));
        co_await via.create(plan_for(trimmed_topic, trimmed));
        tasks_.spawn(run_keyed_writes());
        tasks_.spawn(run_record_deletions());
        tasks_.spawn(run_topic_deletions());
        tasks_.spawn(run_transactions(true));
    }
    if (options_.reassigns) tasks_.spawn(run_reassignments());
    if (options_.changes_configs) tasks_.spawn(run_config_changes());
    if (options_.changes_features) tasks_.spawn(run_feature_changes());
}

io::task<void> clients::run_reassignments() {
    client via(host_);
    constexpr std::array all = {leader_of(plain_topic, 0),    leader_of(plain_topic, 1),
                                leader_of(plain_topic, 1),    leader_of(keyed_topic),
                                leader_of(trimmed_topic),     leader_of(offsets_topic),
                                leader_of(transactions_topic)};
    for (auto moved = all.front(); !is_finishing_;) {
        const auto pause = world_.between(0s, 6s);
        co_await io::sleep_until(host_.home, world_.now() + pause);
        std::vector<int> replicas;
        replicas.reserve(options_.brokers.size());
        for (const auto each : options_.brokers)
            replicas.push_back(each.value());
        for (std::size_t index = 1; index < replicas.size(); ++index)
            std::swap(replicas[index], replicas[world_.random().below(index + 1)]);
        replicas.resize(world_.chance(70) ? static_cast<std::size_t>(options_.replicas) : 2);
        if (world_.chance(20)) replicas.clear();
        // With the same partition again, it may replace a reassignment that is under way.
        if (world_.chance(50)) moved = all.at(world_.random().below(all.size()));
        co_await via.reassign(moved, replicas);
    }
    co_await via.stop();
}

// A deleted key is never written again, so that an old value that returns stays visible.
io::task<void> clients::run_keyed_writes() {
    client via(host_);
    const auto as = co_await via.init_producer(std::nullopt);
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
        (void)co_await via.produce(as, leader_of(keyed_topic), next);
    }
    co_await via.stop();
}

io::task<void> clients::run_record_deletions() {
    client via(host_);
    const producer plain;
    const record next{.value = "x"};
    for (bool is_last = false; !is_last;) {
        is_last = co_await rest();
        (void)co_await via.produce(plain, leader_of(trimmed_topic), next);
        if (world_.chance(10)) co_await via.delete_records(leader_of(trimmed_topic));
    }
    co_await via.stop();
}

// A request that has timed out may delete the next topic of this name, so no write has to succeed.
io::task<void> clients::run_topic_deletions() {
    client via(host_);
    std::string name(recreated_prefix);
    if (world_.chance(25)) name.resize(topic_name_max, 'x');
    auto batch = via.batch_of({}, {.value = "x"});
    const auto write = client::request_for({}, leader_of(name), batch);
    const auto plan = plan_for(name);
    for (;; via.forget()) {
        co_await via.create(plan);
        for (auto left = world_.random().below(16); left > 0; --left) {
            if (co_await rest()) break;
            co_await via.attempt<broker::protocol::produce_response>(leader_of(name), write, 12);
        }
        if (is_finishing_) break;
        co_await via.delete_topic(name);
    }
    co_await via.stop();
}

io::task<void> clients::run_config_changes() {
    client via(host_);
    while (!is_finishing_) {
        const auto pause = world_.between(0s, 6s);
        co_await io::sleep_until(host_.home, world_.now() + pause);
        const bool is_keyed = options_.deletes && world_.chance(40);
        topic_configs changes;
        if (is_keyed) {
            changes["cleanup.policy"] = world_.chance(60) ? "compact" : "delete";
        } else {
            const int minimum = options_.min_isr + (world_.chance(30) ? 1 : 0);
            changes["min.insync.replicas"] = std::to_string(minimum);
        }
        co_await via.configure(is_keyed ? keyed_topic : plain_topic, changes);
    }
    co_await via.stop();
}

io::task<void> clients::run_feature_changes() {
    client via(host_);
    for (bool is_raised = false; !is_finishing_; is_raised = !is_raised) {
        co_await via.use_eligible_replicas(is_raised);
        const auto pause = world_.between(0s, 25s);
        co_await io::sleep_until(host_.home, world_.now() + pause);
    }
    co_await via.stop();
}

}  // namespace weir::sim
