// supervised_task: a task as the worker sees it over all of its runs. Guarded by the worker's
// mutex.
#pragma once

#include "connect/limits/admission.hpp"
#include "connect/worker/core/lasting_problem.hpp"
#include "connect/worker/core/supervision.hpp"
#include "connect/worker/deployment.hpp"
#include "connect/worker/task/task_setup.hpp"

namespace weir::connect::worker {

struct supervised_task {
    explicit supervised_task(task_setup of)
        : setup(std::move(of)),
          supervision({.backoff_min_ms = backoff().first.count(),
                       .backoff_max_ms = backoff().second.count(),
                       .end_timeout_ms = setup.options->stop_timeout.count()}) {}

    task_setup setup;  // without a control
    core::supervision supervision;
    core::lasting_problem problem;
    std::shared_ptr<run_control> control;  // of the last run
    std::jthread thread;                   // of it; left to itself when it is given up
    bool is_leaving = false;               // it is erased when its run has ended
    std::string noted_reason;              // to notice when reason() changes
    limits::ticket ticket;                 // until the run has its threads and descriptors
    core::time_ms ticket_until_ms = 0;
    std::int32_t hung_run_count = 0;  // abandoned, and not yet returned

    // A transform retries by restarting, so its retry.backoff is the pause between its runs.
    std::pair<milliseconds, milliseconds> backoff() const {
        const auto& policy = setup.component->errors;
        if (setup.component->kind == pipeline::component_kind::transform)
            return {policy.retry_backoff_min, policy.retry_backoff_max};
        return {setup.options->restart_backoff_min, setup.options->restart_backoff_max};
    }

    task_setup setup_of_run() const {
        auto out = setup;
        out.control = control;
        return out;
    }
    std::optional<core::time_ms> deadline() const { return supervision.deadline(); }

    // What is wrong with the task now; empty if nothing is.
    std::string reason() const;
    // Whether it has stopped fetching, so that its own lag figure is out of date.
    bool is_stalled() const;
};

// Both take all tasks of one component.
std::vector<task_status> task_statuses(const std::vector<std::shared_ptr<supervised_task>>& tasks);
// Logs problems that last, and their end. Call it about once a second.
void log_problems(const std::vector<std::shared_ptr<supervised_task>>& tasks);

}  // namespace weir::connect::worker
