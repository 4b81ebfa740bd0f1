// status_topic: passes the records of a group's status topic to the core, and appends this
// member's records from its own thread. Thread safe.
#pragma once

#include <thread>

#include "connect/herder/shared_core.hpp"
#include "connect/stores/compacted_log.hpp"
#include "connect/worker/task/worker_options.hpp"

namespace weir::connect::herder {

class status_topic {
  public:
    status_topic(shared_core& core, const std::string& scope, const worker::worker_options& worker);
    ~status_topic();

    // Returns at once. Each write takes the whole queue and drops it on failure, which bounds the
    // queue; the core publishes again what it does not read back.
    void append(const core::records& records);
    // Whether nothing is queued and the last write has succeeded.
    bool is_flushed() const;
    void catch_up(milliseconds time_max);
    // Why the topic cannot be used; empty if it can.
    std::string problem() const;
    void close();

  private:
    void apply(stores::log_update update);
    void run();

    shared_core& core_;
    mutable std::mutex mutex_;  // of all up to `log_`
    std::condition_variable changed_;
    core::records queue_;
    bool is_writing_ = false;
    bool is_closed_ = false;
    std::string failure_;

    stores::compacted_log log_;
    std::thread thread_;
};

}  // namespace weir::connect::herder
