#include "broker/server/shard_parts.hpp"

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
        if (!is_stopping_) report();
    }
}

bool shard_parts::has_unfit_replica() const {
    bool found = false;
    replicas->for_each(
        [&found](const replication::partition_ref& each) { found |= each->is_unfit(); });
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
    co_await marker_links.stop();
    co_await coordinator_links.stop();
    if (cleaner) co_await cleaner->stop();
    co_await reopener->stop();
}

io::task<void> shard_parts::close_logs() {
    return replicas->stop();
}

}  // namespace weir::broker::server
