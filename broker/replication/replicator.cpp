#include "broker/replication/replicator.hpp"

#include <algorithm>

#include "base/log.hpp"
#include "broker/controller/core/partition_change.hpp"
#include "broker/protocol/messages/alter_partition_request.hpp"
#include "broker/protocol/messages/alter_partition_response.hpp"

namespace weir::broker::replication {
namespace {

constexpr auto retry_after = std::chrono::milliseconds(50);
constexpr auto proposal_time_max = std::chrono::seconds(5);
constexpr int reviews_per_lag = 4;

using proposal = protocol::alter_partition_request::partition_data;

const isr_change* open_change(const partition_ref& of) {
    const auto* leader = of ? of->leadership() : nullptr;
    const bool is_open = leader && leader->pending() && !leader->pending()->is_answered;
    return is_open ? &*leader->pending() : nullptr;
}

proposal proposal_of(const partition& of, const controller::broker_image& self) {
    const auto& leader = *of.leadership();
    const auto& wanted = leader.pending()->wanted;
    proposal made{.partition_index = of.index(),
                  .leader_epoch = of.leader_epoch(),
                  .new_isr = wanted.isr,
                  .partition_epoch = wanted.partition_epoch};
    for (const auto id : wanted.isr) {
        // The epoch comes from the Fetch that proved the position (KAFKA-15221).
        const auto found = std::ranges::find(leader.followers(), id, &follower_state::id);
        made.new_isr_with_epochs.push_back(
            {.broker_id = id,
             .broker_epoch = found == leader.followers().end() ? self.epoch : found->broker_epoch});
    }
    return made;
}

}  // namespace

replicator::replicator(rpc::dialer dialer, replica_manager& replicas, fetcher_options options,
                       throttle& limit, controller::controller_gateway& gateway,
                       io::shard& gateway_shard)
    : dialer_(std::move(dialer)),
      replicas_(replicas),
      options_(std::move(options)),
      throttle_(limit),
      gateway_(gateway),
      gateway_shard_(gateway_shard),
      tasks_(dialer_.home) {}

void replicator::start() {
    tasks_.spawn(assign_followers());
    tasks_.spawn(propose_changes());
    review_later();
}

io::task<void> replicator::stop() {
    is_stopping_ = true;
    review_.reset();
    replicas_.context().has_work.notify_all();
    co_await tasks_.join();
    for (auto& [leader, each] : fetchers_)
        co_await each.stop();
}

std::uint64_t replicator::bytes_in() const {
    std::uint64_t sum = 0;
    for (const auto& [leader, each] : fetchers_)
        sum += each.bytes_in();
    return sum;
}

std::int64_t replicator::lag_max() const {
    std::int64_t most = 0;
    for (const auto& [leader, each] : fetchers_)
        most = std::max(most, each.lag_max());
    return most;
}

void replicator::review_later() {
    const auto pause =
        std::clamp<time_ms>(replicas_.context().lag_ms_max / reviews_per_lag, 1, 60'000);
    review_ = dialer_.home.call_at(dialer_.home.now() + std::chrono::milliseconds(pause), [this] {
        if (replicas_.image().brokers().size() > 1) {
            replicas_.for_each([](const partition_ref& each) { each->review(); });
        }
        review_later();
    });
}

io::task<void> replicator::assign_followers() {
    auto& context = replicas_.context();
    for (; !is_stopping_; co_await context.has_work.wait()) {
        for (const auto& key : std::exchange(context.to_follow, {})) {
            const auto replica = replicas_.find(key.topic, key.index);
            const auto leader = replica ? replica->followed() : no_node;
            if (leader == no_node) continue;
            fetchers_.try_emplace(leader, dialer_, replicas_, leader, options_, throttle_)
                .first->second.add(replica);
        }
    }
}

io::task<void> replicator::propose_changes() {
    auto& context = replicas_.context();
    while (!is_stopping_) {
        if (context.to_propose.empty()) {
            co_await context.has_work.wait();
            continue;
        }
        auto proposing = propose(std::exchange(context.to_propose, {}));
        if (co_await std::move(proposing) || is_stopping_) continue;
        co_await io::sleep_until(dialer_.home, dialer_.home.now() + retry_after);
    }
}

// One line for each broker, however many partitions it leaves.
void replicator::report_laggards(const std::vector<partition_key>& keys) {
    std::map<node_id, std::vector<std::string>> leaving;
    for (const auto& key : keys) {
        const auto replica = replicas_.find(key.topic, key.index);
        const auto* change = open_change(replica);
        if (!change || change->is_in_doubt) continue;
        const auto& isr = replica->leadership()->committed().isr;
        for (const auto id : controller::without(isr, change->wanted.isr))
            leaving[id].push_back(replica->log().directory());
    }
    for (const auto& [id, names] : leaving) {
        base::log_warn(
            "removing broker {} from the ISR of {}{}: it has not caught up for {} ms "
            "(replica.lag.time.max.ms)",
            id, names.front(),
            names.size() > 1 ? fmt::format(" and {} more", names.size() - 1) : "",
            replicas_.context().lag_ms_max);
    }
}

// False if the controller has not accepted all changes.
io::task<bool> replicator::propose(std::vector<partition_key> keys) {
    const auto* self = replicas_.image().broker(replicas_.self());
    if (!self) co_return true;
    protocol::alter_partition_request request{.broker_id = self->id, .broker_epoch = self->epoch};
    std::map<partition_key, proposal> sent;
    for (const auto& key : keys) {
        const auto replica = replicas_.find(key.topic, key.index);
        if (open_change(replica)) sent.insert_or_assign(key, proposal_of(*replica, *self));
    }
    if (sent.empty()) co_return true;
    report_laggards(keys);
    for (const auto& [key, each] : sent) {
        if (request.topics.empty() || request.topics.back().topic_id != key.topic) {
            request.topics.push_back({.topic_id = key.topic});
        }
        request.topics.back().partitions.push_back(each);
    }
    bool was_repeated = false;
    auto calling = gateway_.call(std::move(request),
                                 {.timeout = proposal_time_max, .was_repeated = &was_repeated});
    const auto response = co_await io::run_on(dialer_.home, gateway_shard_, std::move(calling));
    std::map<partition_key, protocol::alter_partition_response::partition_data> answers;
    for (const auto& topic : response.topics) {
        for (const auto& each : topic.partitions)
            answers[{.topic = topic.topic_id, .index = each.partition_index}] = each;
    }
    bool has_all = true;
    for (const auto& [key, asked] : sent) {
        const auto replica = replicas_.find(key.topic, key.index);
        const auto* change = open_change(replica);
        if (!change || replica->leader_epoch() != asked.leader_epoch ||
            change->wanted.partition_epoch != asked.partition_epoch) {
            continue;
        }
        const bool is_answered = answers.contains(key);
        const auto& answer = answers[key];
        const auto error = is_answered ? answer.error_code : error_code::request_timed_out;
        has_all = has_all && error == error_code::none;
        // A change that ends a reassignment starts an epoch, which has to come from the metadata.
        // So does a smaller ISR: only the metadata shows whether its former members are eligible.
        const bool shrinks =
            !controller::without(replica->leadership()->committed().isr, answer.isr).empty();
        const bool awaits_metadata =
            error == error_code::none && (answer.leader_epoch != asked.leader_epoch || shrinks);
        replica->on_isr_answer(awaits_metadata ? error_code::new_leader_elected : error,
                               {.isr = answer.isr,
                                .partition_epoch = answer.partition_epoch,
                                .is_recovering = answer.leader_recovery_state != 0},
                               was_repeated);
        if (open_change(replica)) replicas_.context().to_propose.push_back(key);
    }
    co_return has_all;
}

}  // namespace weir::broker::replication
