#include "connect/worker/supervised_task.hpp"

#include <fmt/format.h>

#include "base/log.hpp"
#include "base/time/clock.hpp"
#include "connect/worker/task/plugin_task.hpp"

namespace weir::connect::worker {
namespace {

using task_list = std::vector<std::shared_ptr<supervised_task>>;

constexpr milliseconds stalled_put{1000};

milliseconds time_in_call(std::int64_t began_ms) {
    return milliseconds(began_ms == 0 ? 0 : base::steady_ms() - began_ms);
}

milliseconds time_in_put(const task_metrics& of) {
    return time_in_call(of.put_began_ms);
}

std::string records_waiting(std::int64_t count) {
    return fmt::format("{} record{} waiting", count, count == 1 ? "" : "s");
}

// Covers the whole component, because a failed task has no partitions.
std::string backlog_text(const task_list& tasks) {
    constexpr const char* unknown = "backlog unknown";
    const auto& first = tasks.front()->setup;
    if (first.component->kind == pipeline::component_kind::source) {
        // The worker cannot see what a source has not read yet.
        const auto held = static_cast<std::int64_t>(first.metrics->records_active.load());
        return held > 0 ? "at least " + records_waiting(held) : unknown;
    }
    if (!first.metrics->measuring_error().empty()) return unknown;
    std::optional<std::int64_t> total;
    for (const auto& task : tasks) {
        for (const auto& each : task->setup.metrics->lags())
            total = total.value_or(0) + each.lag;
    }
    return total ? records_waiting(*total) : unknown;
}

}  // namespace

std::string supervised_task::reason() const {
    if (!supervision.reason().empty() || !supervision.is_present())
        return with_current_name(supervision.reason(), *setup.component);
    if (auto trouble = control->trouble(); !trouble.empty())
        return limits::explain_shortage(with_current_name(std::move(trouble), *setup.component));
    if (time_in_put(*setup.metrics) > setup.options->request_timeout)
        return "the connector has not finished writing a batch";
    if (time_in_call(control->call_began_ms) > setup.options->request_timeout)
        return "the connector does not respond; check its files, mounts and servers";
    if (auto error = setup.metrics->measuring_error(); !error.empty()) return error;
    return setup.metrics->recent_loss();
}

bool supervised_task::is_stalled() const {
    const auto state = supervision.state();
    if (state != task_state::running && state != task_state::unassigned) return true;
    return time_in_put(*setup.metrics) > stalled_put || !reason().empty();
}

std::vector<task_status> task_statuses(const task_list& tasks) {
    const core::lasting_problem::moment now{.steady_ms = base::steady_ms(),
                                            .wall_ms = base::wall_ms()};
    const auto backlog = backlog_text(tasks);
    std::vector<task_status> out;
    for (const auto& each : tasks) {
        task_status status{.task = each->setup.task,
                           .revision = each->setup.revision,
                           .is_leaving = each->is_leaving,
                           .name = task_name(each->setup),
                           .state = each->supervision.state(),
                           .reason = each->reason(),
                           .records_in = each->setup.metrics->records_in,
                           .records_out = each->setup.metrics->records_out,
                           .metrics = each->setup.metrics};
        // A client that waits for RUNNING after a change means the task that replaces this one.
        if (status.state == task_state::running && (each->is_leaving || each->control->is_blocked))
            status.state = task_state::restarting;
        if (!status.reason.empty())
            status.problem = each->problem.describe(status.reason, now, backlog);
        out.push_back(std::move(status));
    }
    return out;
}

void log_problems(const task_list& tasks) {
    using report = core::lasting_problem::report;
    const core::lasting_problem::moment now{.steady_ms = base::steady_ms(),
                                            .wall_ms = base::wall_ms()};
    for (const auto& each : tasks) {
        const auto reason = each->reason();
        const auto due = each->problem.observe(!reason.empty(), now);
        if (due == report::continues) {
            base::log_warn("{}: {}", task_name(each->setup),
                           each->problem.describe(reason, now, backlog_text(tasks)));
        }
        if (due == report::ended && each->supervision.state() == task_state::running) {
            base::log_info("{}: recovered after {}", task_name(each->setup),
                           each->problem.duration_text());
        }
    }
}

}  // namespace weir::connect::worker
