// topic_subscription: keeps a group member subscribed, by name, to the topics that its component
// selects in the worker's list of topics. Belongs to the thread of its run.
#pragma once

#include "connect/kafka/group_consumer.hpp"
#include "connect/worker/task/task_setup.hpp"

namespace weir::connect::worker {

struct topic_listing;

class topic_subscription {
  public:
    explicit topic_subscription(const task_setup& setup);

    // With patterns, this waits briefly for the cluster.
    kafka::client_result<void> open(kafka::group_consumer& consumer);
    // Follows created and deleted topics without blocking. Returns whether the names have changed.
    kafka::client_result<bool> update(kafka::group_consumer& consumer);

    bool contains(const std::string& topic) const;
    // The time since the last change.
    milliseconds age() const;

  private:
    kafka::client_result<bool> subscribe(kafka::group_consumer& consumer,
                                         const std::vector<kafka::topic_info>& existing);
    void log_unmatched_patterns() const;

    const task_setup& setup_;
    bool has_patterns_;
    std::shared_ptr<const topic_listing> listing_;  // the last one without an error
    std::vector<std::string> names_;
    std::int64_t changed_at_ms_;
};

}  // namespace weir::connect::worker
