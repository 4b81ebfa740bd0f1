#include "broker/server/shard_parts.hpp"

#include <cerrno>

namespace weir::broker::server {

io::task<void> shard_parts::apply(controller::metadata_snapshot image,
                                  const controller::metadata_delta& delta) {
    co_await replicas->prepare(image, delta);
    std::set<std::string> removed;
    for (const auto& id : delta.removed_topics) {
        if (const auto* topic = replicas->image().topic(id)) removed.insert(topic->name);
        services->traffic.erase(id);
    }
    auto changed = removed;
    for (const auto& id : delta.changed_topics) {
        if (const auto* topic = image->topic(id)) changed.insert(topic->name);
    }
    replicas->apply(image, delta);
    if (image->brokers().size() > 1) reporter->review();
    groups->topics_deleted(removed);
    groups->topics_changed(changed);
    // A new coordinator has markers to write even if no client asks for it.
    if (is_running_ && changed.contains(coordinator::transactions_topic)) (void)transactions->all();
}

void shard_parts::start() {
    is_running_ = true;
    groups->start();
    transactions->start();
    if (cleaner) cleaner->start();
    schedule_housekeeping();
}

void shard_parts::schedule_housekeeping() {
    const auto pause = std::chrono::milliseconds(config.retention_check_interval_ms);
    housekeeping_ = home.call_at(home.now() + pause, [this] {
        replicas->housekeep();
        schedule_housekeeping();
    });
}

io::task<void> shard_parts::report_failures(std::function<void()> report) {
    while (!is_stopping_) {
        co_await replicas->went_offline().wait();
        if (is_stopping_) break;
        reporter->review();
        report();
    }
}

std::string shard_parts::why_unfit() const {
    const auto lag_ms_max = config.cluster.replica_lag_time_max_ms;
    if (io::to_ms(io::time_point(replicas->sync_time())) > lag_ms_max) {
        return fmt::format("a sync has taken more than {} ms (replica.lag.time.max.ms)",
                           lag_ms_max);
    }
    const bool can_report = replication::can_report_offline(replicas->image());
    std::string found;
    replicas->for_each([&](const replication::partition_ref& each) {
        if (!each->is_unfit()) return;
        // A full disk would fail each of the other partitions at its next write.
        const auto& reason = each->log().offline_reason();
        if (reason && (reason->code == ENOSPC || reason->code == EDQUOT)) {
            found = "its disk is full";
        } else if (!can_report && found.empty()) {
            found = fmt::format("partition {} is offline", each->log().directory());
        }
    });
    return found;
}

// Members of groups may wait for minutes, and producers for followers that are gone.
io::task<void> shard_parts::end_waits() {
    is_stopping_ = true;
    housekeeping_.reset();
    groups->stop();
    replicas->retire();
    marker_links.close();
    coordinator_links.close();
    replicas->went_offline().notify_all();
    co_await tasks.join();
}

io::task<void> shard_parts::stop_workers() {
    co_await transactions->stop();
    co_await replicator->stop();
    co_await reporter->stop();
    co_await repairer->stop();
    co_await marker_links.stop();
    co_await coordinator_links.stop();
    if (cleaner) co_await cleaner->stop();
    co_await reopener->stop();
}

io::task<void> shard_parts::close_logs() {
    return replicas->stop();
}

}  // namespace weir::broker::server
