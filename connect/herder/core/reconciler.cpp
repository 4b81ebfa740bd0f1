#include "connect/herder/core/reconciler.hpp"

#include <algorithm>

#include "connect/herder/core/precedence.hpp"
#include "connect/herder/core/status.hpp"

namespace weir::connect::herder::core {
namespace {

bool has_same_state(const task_report& one, const task_report& other) {
    return one.task == other.task && one.state == other.state &&
           one.problem.empty() == other.problem.empty();
}

std::int32_t count_at(const std::vector<std::int32_t>& counts, std::int32_t task) {
    return task < std::ssize(counts) ? counts[task] : 0;
}

// A task that starts now needs no restart.
task_numbers requested_restarts(const component_image& component, const task_numbers& tasks) {
    task_numbers out;
    for (const auto task : tasks) {
        const auto count = count_at(component.restart_counts, task);
        if (count == 0 || count == count_at(component.local.restart_counts, task)) continue;
        if (std::ranges::binary_search(component.local.tasks, task)) out.push_back(task);
    }
    return out;
}

enum class succession : std::uint8_t { undecided, taken_over, nobody };

succession succession_of(const group_image& image, const orphan& lost) {
    const auto& component = image.component(lost.name);
    if (image.runs_outside(component)) return succession::taken_over;
    if (lost.task >= std::ssize(component.slots) || component.target != target_state::running)
        return succession::nobody;
    const auto* report = image.report_of(component, component.slots[lost.task].owner);
    if (report == nullptr || report->performed != component.version()) return succession::undecided;
    const auto* task = find_task(*report, lost.task);
    if (task == nullptr) return succession::undecided;
    if (task->state == task_state::running) return succession::taken_over;
    return task->state == task_state::failed ? succession::nobody : succession::undecided;
}

}  // namespace

bool is_assigned_here(const group_image& image, const component_image& component,
                      std::int32_t task) {
    const auto* runs = component.runnable();
    if (runs == nullptr || task < 0 || task >= runs->tasks) return false;
    if (!may_run(image, *runs)) return false;
    if (image.is_alone()) return true;
    // A node without a herder does not wait for a handover.
    if (!component.pinned_to.empty() && component.pinned_to != image.self.incarnation) return false;
    if (task >= std::ssize(component.slots)) return false;
    return component.slots[task].owner == image.self.id && !component.slots[task].is_moving();
}

void reconciler::observe(const std::string& name, std::int64_t sequence,
                         std::vector<task_report> tasks) {
    const auto found = image_.components.find(name);
    if (found == image_.components.end()) return;
    auto& local = found->second.local;
    if (sequence < local.observed_sequence) return;
    if (local.is_order_pending() || !std::ranges::equal(tasks, local.report.tasks, has_same_state))
        image_.changed.insert(name);
    local.observed_sequence = sequence;
    local.report.tasks = std::move(tasks);
}

void reconciler::step(bool may_run_tasks, effects& out) {
    if (may_run_tasks != may_run_tasks_) {
        may_run_tasks_ = may_run_tasks;
        for (const auto& [name, component] : image_.components)
            image_.changed.insert(name);
    }
    image_.spread_changes();
    for (const auto& name : image_.changed) {
        auto& component = image_.components[name];
        reconcile(name, component, out);
        if (!image_.is_loaded) continue;
        auto& local = component.local;
        if (!local.is_order_pending()) local.report.performed = component.version();
        auto warning = describe_conflict(image_, name);
        if (!warning.empty() && warning != local.warning) out.warnings.push_back(warning);
        local.warning = std::move(warning);
    }
    if (may_run_tasks_) fence_orphans(out);
}

// Every member does this, because the member that removed the dead owner may die too.
void reconciler::fence_orphans(effects& out) {
    std::erase_if(image_.orphans, [&](const auto& orphan) {
        const auto outcome = succession_of(image_, orphan);
        if (outcome == succession::nobody) out.fences.push_back(orphan);
        return outcome != succession::undecided;
    });
}

void reconciler::reconcile(const std::string& name, component_image& component, effects& out) {
    auto& local = component.local;
    const auto* runs = may_run_tasks_ ? component.runnable() : nullptr;
    run_order order{.name = name, .target = component.target};
    for (std::int32_t task = 0; runs != nullptr && task < runs->tasks; ++task) {
        if (is_assigned_here(image_, component, task)) order.tasks.push_back(task);
    }
    bool is_needed = order.tasks != local.tasks;
    if (!order.tasks.empty()) {
        const bool is_from_file = component.in_file.has_value();
        order.needs_load = local.tasks.empty() || runs->revision != local.revision ||
                           is_from_file != local.is_from_file;
        order.restarts = requested_restarts(component, order.tasks);
        if (order.needs_load || !order.restarts.empty()) is_needed = true;
        if (order.target != local.target) is_needed = true;
        local.revision = runs->revision;
        local.is_from_file = is_from_file;
        local.was = runs->was;
        local.restart_counts = component.restart_counts;
    }
    if (!is_needed) return;
    local.sequence = order.sequence = ++sequence_;
    if (order.needs_load) local.load_sequence = sequence_;
    local.tasks = order.tasks;
    local.target = order.target;
    out.orders.push_back(std::move(order));
}

}  // namespace weir::connect::herder::core
