// registry_wait: paces the retries of a task whose schema registry is unreachable or refuses a
// schema, and reports the reason as the task's problem. Belongs to the thread of the run.
//
// The error policy does not apply, because the record is not at fault.
#pragma once

#include <string>

#include "connect/worker/task/task_setup.hpp"

namespace weir::connect::worker {

class registry_wait {
  public:
    explicit registry_wait(const task_setup& setup) : setup_(setup) {}
    registry_wait(const registry_wait&) = delete;
    registry_wait& operator=(const registry_wait&) = delete;
    // Clears the problem.
    ~registry_wait();

    // Reports `reason` and sleeps until the next attempt is due, for at most 2 s. Returns false if
    // the run must end. A pause only ends the sleep early.
    bool sleep(const std::string& reason);
    // The task is paused or has waited for 10 s. It must give up an open transaction, which blocks
    // readers and would time out. It may then keep trying its record, and end with restart().
    bool is_overdue() const;
    // For a task that cannot wait longer, because it is in a consumer group or a transaction.
    bool may_retry(const std::string& reason) { return sleep(reason) && !is_overdue(); }
    // Ends the run, so that the next one reads the uncommitted records again.
    run_end restart() const;

  private:
    const task_setup& setup_;
    std::string reason_;
    std::int64_t since_ms_ = 0;
    std::int64_t backoff_ms_ = 0;
};

// Ends a run that has stopped waiting. The next run reads the uncommitted records again.
run_end registry_restart(const task_setup& setup, const std::string& reason);
bool is_registry_restart(const run_end& ended);

}  // namespace weir::connect::worker
