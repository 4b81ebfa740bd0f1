#include "connect/worker/task_admission.hpp"

#include <fmt/format.h>

#include "base/time/clock.hpp"

namespace weir::connect::worker {
namespace {

constexpr core::time_ms postponed_ms = 200;
// A run that waits for a server must not keep others from starting.
constexpr core::time_ms ticket_ms_max = 10'000;
constexpr core::time_ms ticket_after_began_ms = 500;
constexpr std::int32_t hung_runs_max = 3;

// Estimates, with the task's share of an embedded broker. What a task needs beyond them comes out
// of the reserve, where each client of librdkafka is checked again.
limits::demand demand_of(const pipeline::component& component) {
    constexpr std::int64_t memory_bytes = 2 << 20;
    if (component.is_stateful) return {10, 36, memory_bytes};
    if (component.kind == pipeline::component_kind::source) return {4, 12, memory_bytes};
    return {6, 20, memory_bytes};
}

}  // namespace

std::optional<run_end> admit_run(limits::admission& room, supervised_task& task, bool is_first) {
    using core::end_kind;
    if (task.hung_run_count >= hung_runs_max) {
        return run_end{end_kind::lacks_prerequisite,
                       fmt::format("{} earlier runs of this task still hang in the connector; "
                                   "repair what they wait for, or restart the node",
                                   hung_runs_max),
                       admission_retry_ms};
    }
    const auto now = base::steady_ms();
    const auto rank = is_first ? limits::priority::first : limits::priority::extra;
    auto admitted = room.admit(demand_of(*task.setup.component), rank, now);
    if (!admitted && admitted.error().is_brief)
        return run_end{end_kind::postponed, {}, postponed_ms};
    if (!admitted)
        return run_end{end_kind::lacks_prerequisite, admitted.error().reason, admission_retry_ms};
    task.ticket = std::move(*admitted);
    task.ticket_until_ms = now + ticket_ms_max;
    return std::nullopt;
}

void note_began(supervised_task& task, core::time_ms now) {
    task.ticket_until_ms = now + ticket_after_began_ms;
}

}  // namespace weir::connect::worker
