#include "cli/console/pipeline/problems.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "base/text/utf8.hpp"
#include "connect/worker/core/lasting_problem.hpp"

namespace weir::cli::console {
namespace {

constexpr std::size_t reason_characters_max = 2000;

struct problem_words {
    const char* name;
    const char* reason;  // for a task that reports none
    const char* advice;
};
// In the order of problem_kind.
constexpr problem_words words_by_kind[] = {
    {"node", "", "Check the cluster page, and the log and disk of the affected node."},
    {"group", "", "Fix the cause. The worker then recovers by itself."},
    {"registry", "", "Fix the cause. Components that use Avro may wait until then."},
    {"failed", "The task has failed.", "Fix the cause, then restart the component."},
    {"unassigned", "No worker runs the task.",
     "If this lasts, check that a worker with this component runs and reaches the cluster."},
    {"waiting", "The task is starting.",
     "The task continues by itself. If the problem lasts, fix its cause."},
    {"paused", "It was paused on request.", "Resume it before its input expires."},
    {"stopped", "It was stopped on request.", "Resume it before its input expires."},
    {"running", "", ""},
};

const problem_words& words_of(problem_kind kind) {
    return words_by_kind[std::to_underlying(kind)];
}

problem_kind problem_of(const connect::herder::task_view& task) {
    if (task.state == "FAILED") return problem_kind::failed;
    if (task.state == "PAUSED") return problem_kind::paused;
    if (task.state == "STOPPED") return problem_kind::stopped;
    if (task.worker_id.empty()) return problem_kind::unassigned;
    return task.state == "RUNNING" && task.trace.empty() ? problem_kind::none
                                                         : problem_kind::waiting;
}

}  // namespace

std::string_view task_status_name(const connect::herder::task_view& task) {
    return words_of(problem_of(task)).name;
}

json& problem_list::append(problem_kind kind, std::string_view reason) {
    const auto& words = words_of(kind);
    auto& out = problems_.emplace_back(json::object());
    out.set("kind", words.name);
    for (const auto* name : {"component", "task", "worker_id", "since_ms", "backlog"})
        out.set(name, {});
    out.set("reason",
            reason.empty() ? words.reason : base::first_characters(reason, reason_characters_max));
    out.set("advice", words.advice);
    return out;
}

void problem_list::add(problem_kind kind, std::string_view reason) {
    if (reason.ends_with('\n')) reason.remove_suffix(1);
    if (!reason.empty()) append(kind, reason);
}

std::string_view problem_list::add(const component_reading& component,
                                   std::int64_t unplaced_since_ms) {
    const auto& view = component.view;
    auto worst = problem_kind::none;
    if (view.state == "FAILED") {
        worst = problem_kind::failed;
        append(worst, view.trace).set("component", view.name);
    }
    std::set<std::string> listed;
    for (std::size_t index = 0; index < view.tasks.size(); ++index) {
        const auto& task = view.tasks[index];
        const auto kind = problem_of(task);
        if (kind == problem_kind::none) continue;
        worst = std::min(worst, kind);
        auto parts =
            connect::worker::core::split_problem(task.trace.empty() ? view.trace : task.trace);
        if (!listed.insert(std::string(parts.reason) + words_of(kind).name).second) continue;
        if (kind == problem_kind::unassigned) parts.since_ms = unplaced_since_ms;
        for (const auto* name : {"state_since_ms", "started_ms"}) {
            if (parts.since_ms == 0)
                parts.since_ms = component.figures[index][name].integer().value_or(0);
        }
        auto& out = append(kind, parts.reason);
        out.set("component", view.name);
        out.set("task", task.id);
        out.set("worker_id", name_json(task.worker_id));
        out.set("backlog", name_json(parts.backlog));
        if (parts.since_ms > 0) out.set("since_ms", parts.since_ms);
        if (kind < problem_kind::paused || view.type != "source") continue;
        const auto& held = component.traits.resource;
        out.set("advice", held.log.empty()
                              ? "Resume it to continue."
                              : fmt::format("Resume it soon: {} retains {} for its {} until then.",
                                            held.server, held.log, held.short_kind()));
    }
    return words_of(worst).name;
}

json problem_list::to_json() const {
    auto out = json::array();
    for (const auto& words : words_by_kind) {
        for (const auto& each : problems_) {
            if (each["kind"].string() == words.name) out.push_back(each);
        }
    }
    return out;
}

}  // namespace weir::cli::console
