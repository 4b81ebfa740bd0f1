#include "broker/coordinator/transaction_runtime.hpp"

#include <algorithm>
#include <map>

#include "broker/coordinator/transaction_traces.hpp"

namespace weir::broker::coordinator {
namespace {

constexpr std::string_view transaction_version_feature = "transaction.version";
// Longer ones end as others do.
constexpr std::size_t id_size_max = 512;
constexpr auto retry_after = std::chrono::milliseconds(100);

}  // namespace

transaction_runtime::transaction_runtime(io::shard& home, replication::replica_manager& replicas,
                                         replication::partition_ref partition,
                                         const transaction::core_options& options,
                                         marker_writer writer, io::task_group& tasks)
    : home_(home),
      replicas_(replicas),
      core_(options),
      write_(std::move(writer)),
      tasks_(tasks),
      waiting_(home),
      ended_(home),
      log_(home, replicas, std::move(partition), [this] {
          waiting_.fail(log_.failure());
          ended_.notify_all();
      }) {}

std::expected<bool, error_code> transaction_runtime::load_some() {
    const auto is_done =
        log_.load_some({.record = [this](const log_producer&, base::bytes_view key,
                                         const std::optional<base::bytes_view>& value) {
            core_.load(key, value);
        }});
    if (!is_done.value_or(false)) return is_done;
    transaction::effects effects;
    core_now().finish_load(effects);
    // At a start of the node somebody else does it, for all shards (api/transaction_recovery).
    if (log_.partition()->is_reopened() && was_sole_replica()) {
        catch_up(core_, replicas_, home_.wall_ms(), effects);
    }
    carry_out(std::move(effects));
    return true;
}

transaction::transaction_core& transaction_runtime::core_now() {
    core_.set_version(replicas_.image().feature_level(transaction_version_feature));
    return core_;
}

void transaction_runtime::carry_out(transaction::effects effects, answers when) {
    const bool at_once = when == answers::at_once;
    if (effects.unhurried || at_once) {
        log_.append_unhurried(effects.records);
    } else {
        log_.append(effects.records);
    }
    for (auto& each : effects.replies) {
        auto answer = [this, each = std::move(each)]() mutable {
            waiting_.answer(each.to, std::move(each.what));
        };
        at_once ? answer() : log_.when_committed(std::move(answer));
    }
    for (auto& each : effects.markers) {
        const bool together = shares_round(each);
        each.is_decided = !together;
        auto write = [this, each = std::move(each)]() mutable {
            if (!is_failed()) tasks_.spawn(finish(shared_from_this(), std::move(each)));
        };
        together ? write() : log_.when_committed(std::move(write));
    }
    if (when == answers::by_now) replicas_.commit_now();
}

bool transaction_runtime::can_end_now(const std::string& transactional_id) const {
    const auto* known = core_.find(transactional_id);
    const bool can = !is_failed() && known && known->has_epochs() && !known->is_exhausted();
    if (!can || transactional_id.size() > id_size_max) return false;
    std::vector<replication::partition_ref> written = {log_.partition()};
    for (const auto& each : known->partitions) {
        const auto* topic = replicas_.image().topic(each.topic);
        if (!topic) return false;
        written.push_back(replicas_.find(topic->id, each.partition));
        if (!written.back()) return false;
    }
    return std::ranges::all_of(written, &replication::partition::is_sole_replica) &&
           replicas_.can_commit_now(written);
}

// Whether the markers can be written beside the decision, without waiting for it (README.md): what
// a crash leaves of both tells that it was a commit.
bool transaction_runtime::shares_round(const transaction::marker_work& work) const {
    return work.commits && work.above_epoch && log_.partition()->is_sole_replica() &&
           std::ranges::all_of(work.partitions, [this](const auto& each) {
               const auto* topic = replicas_.image().topic(each.topic);
               const auto here = topic ? replicas_.find(topic->id, each.partition) : nullptr;
               return here && here->is_sole_replica();
           });
}

io::task<void> transaction_runtime::finish(std::shared_ptr<transaction_runtime> self,
                                           transaction::marker_work work) {
    const auto id_of = [&self](const topic_partition& partition) {
        const auto* topic = self->replicas_.image().topic(partition.topic);
        return topic ? topic->id : topic_id{};
    };
    std::map<std::string, topic_id> written_to;
    for (const auto& each : work.partitions)
        written_to.try_emplace(each.topic, id_of(each));
    for (;;) {
        if (self->is_failed()) co_return;
        auto writing = self->write_(work, self->log_.partition()->leader_epoch().value());
        work.partitions = co_await std::move(writing);
        if (work.partitions.empty()) break;
        co_await io::sleep_until(self->home_, self->home_.now() + retry_after);
        // In a later topic of the same name, the marker would make the log expect sequence 0, which
        // is fatal to a producer that continues its sequence.
        std::erase_if(work.partitions, [&](const topic_partition& each) {
            const auto before = written_to.at(each.topic);
            return before != topic_id{} && id_of(each) != before;
        });
    }
    if (self->is_failed()) co_return;
    transaction::effects effects;
    self->core_now().markers_written(work.transactional_id, work.producer, self->home_.wall_ms(),
                                     effects);
    self->carry_out(std::move(effects));
    self->ended_.notify_all();
}

io::task<bool> transaction_runtime::wait_for_end(std::string transactional_id,
                                                 io::time_point deadline) {
    const auto is_ending = [this, &transactional_id] {
        const auto* known = core_.find(transactional_id);
        return known && known->is_preparing();
    };
    const bool waits = is_ending();
    while (is_ending() && !is_failed() && home_.now() < deadline)
        (void)co_await ended_.wait_until(deadline);
    co_return waits;
}

io::task<std::expected<transaction::answer, error_code>> transaction_runtime::ask(step call,
                                                                                  answers when) {
    using outcome = std::expected<transaction::answer, error_code>;
    if (is_failed()) co_return outcome(std::unexpected(log_.failure()));
    const auto token = waiting_.enter();
    transaction::effects effects;
    call(core_now(), token, home_.wall_ms(), effects);
    call = nullptr;
    carry_out(std::move(effects), when);
    auto answering = waiting_.leave(token);
    co_return co_await std::move(answering);
}

io::task<error_code> transaction_runtime::read(
    std::function<void(const transaction::transaction_core&)> call) {
    if (is_failed()) co_return log_.failure();
    call(core_);
    auto committing = log_.committed();
    co_return co_await std::move(committing);
}

void transaction_runtime::tick() {
    transaction::effects effects;
    core_now().tick(home_.wall_ms(), effects);
    carry_out(std::move(effects));
}

void transaction_runtime::expire_ids() {
    transaction::effects effects;
    core_.expire_ids(home_.wall_ms(), effects);
    carry_out(std::move(effects));
}

}  // namespace weir::broker::coordinator
