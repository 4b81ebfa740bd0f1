// config_topic: passes the records of the config topic to the core, and commits the core's
// decisions. Requests write on their own threads; this class's thread writes the rest. Thread safe.
#pragma once

#include <atomic>
#include <thread>

#include "connect/herder/identity.hpp"
#include "connect/herder/shared_core.hpp"
#include "connect/stores/compacted_log.hpp"

namespace weir::connect::herder {

class config_topic {
  public:
    config_topic(shared_core& core, identity self, const driver_options& options);
    ~config_topic();

    // Whether the topic has been read to its end, and not reset since.
    bool is_read() const { return is_read_; }
    // Whether tasks may start. A lone worker that never stored anything does not wait for long.
    bool allows_start() const { return allows_start_; }
    // Returns when the core has every change that any worker has acknowledged.
    result<void> catch_up(milliseconds time_max);

    // Returns when the core has applied the change. `check` runs before each decision, when no
    // other worker can commit a change unnoticed.
    core::decision commit(const core::change& change,
                          const std::function<result<void>()>& check = {});

    // These return at once.
    void set_needs_plan(bool needs_plan);
    // For a change of the kind forget, rename or set_masks. Does not wait until it is stored.
    void commit_later(core::change change);
    void offer(std::vector<std::string> keys);
    // Whether this member has nothing to write, or does not need the topic.
    bool is_idle() const;
    // Why the topic cannot be used; empty if it can, or if this worker does not need it.
    std::string problem() const;
    // Empty until the cluster has answered.
    std::string cluster_id() const;

    // False for a lone worker that has never stored anything. It may lack rights on the topic.
    bool is_needed() const { return is_needed_; }
    std::string topic() const;

    void close();

  private:
    void apply(stores::log_update update);
    kafka::client_result<void> transact(const std::function<core::records()>& decide,
                                        milliseconds time_max);
    core::decision apply_unstored(const core::change& change);
    bool has_work() const { return needs_plan_ || !queued_.empty() || !unstored_.empty(); }
    void run();
    kafka::client_result<void> load();
    kafka::client_result<void> write_pending();
    void send_offer();
    void find_cluster_id();

    shared_core& core_;
    identity self_;  // only the log's thread changes it
    const driver_options& options_;
    std::atomic<bool> is_needed_;
    std::atomic<bool> is_read_{false};
    std::atomic<bool> allows_start_{false};

    mutable std::mutex mutex_;  // of all up to `log_`; taken before the core's
    std::condition_variable changed_;
    bool needs_plan_ = false;
    bool is_closed_ = false;
    std::vector<core::change> queued_;
    std::optional<std::vector<std::string>> offer_;
    core::records unstored_;  // target states that hold here, and go with the next write
    std::string failure_;
    std::string cluster_id_;
    bool needs_cluster_id_ = false;  // set when the cluster is known to answer

    stores::compacted_log log_;
    std::thread thread_;
};

}  // namespace weir::connect::herder
