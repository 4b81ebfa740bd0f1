#include "connect/herder/deployer.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/log.hpp"
#include "base/text/lists.hpp"
#include "base/time/clock.hpp"
#include "connect/worker/task/task_metrics.hpp"

namespace weir::connect::herder {
namespace {

using core::task_state;

// Starting hundreds of components must not delay a heartbeat.
constexpr std::int64_t deploy_ms_max = 50;
constexpr std::size_t report_detail_bytes = 8000;

task_state goal_of(target_state target) {
    if (target == target_state::running) return task_state::running;
    return target == target_state::paused ? task_state::paused : task_state::stopped;
}

void log_start(const local_component& local, task_state goal) {
    const auto& component = *local.component;
    auto text = "from " + base::join(component.from, ", ");
    if (component.kind == pipeline::component_kind::source)
        text =
            component.topic.empty() ? "to topics named by the connector" : "to " + component.topic;
    if (goal != task_state::running)
        text += fmt::format("; it stays {} until it is resumed", state_name(goal));
    base::log_info("{}: started: {} {}", local.key(), component.type, text);
}

}  // namespace

void deployer::accept(core::run_order order) {
    auto& placed = placements_[order.name];
    // The previous order may not have been performed.
    for (const auto task : placed.order.restarts) {
        if (std::ranges::count(order.restarts, task) == 0) order.restarts.push_back(task);
    }
    waiting_.insert(order.name);
    placed.order = std::move(order);
}

void deployer::perform(std::vector<core::run_order> orders, const removals& cleanup) {
    const std::lock_guard lock(mutex_);
    for (auto& each : orders)
        accept(std::move(each));
    for (const auto& name : table_.take_changed()) {
        const auto local = table_.find(name);
        core_.lock()->set_refused(name, local && !local->failure.empty());
        if (placements_.contains(name)) waiting_.insert(name);
    }
    if (table_.take_late_arrival()) {
        for (auto& [name, placed] : placements_) {
            placed.may_lack_links = true;
            waiting_.insert(name);
        }
    }
    const auto until_ms = base::steady_ms() + deploy_ms_max;
    for (auto next = waiting_.begin(); next != waiting_.end();) {
        const auto name = *next++;
        if (!try_perform(placements_[name], cleanup)) continue;
        waiting_.erase(name);
        report(name);
        core_.wake();
        if (base::steady_ms() >= until_ms) break;
    }
    for (const auto& each : worker_.take_changes()) {
        report(each.id.name);
        core_.wake();
    }
}

bool deployer::try_perform(placement& placed, const removals& cleanup) {
    auto& order = placed.order;
    // A stop does not wait for a load, which may hang.
    const bool stops = placed.is_deployed && order.target == target_state::stopped;
    if (!order.tasks.empty() && !stops && !table_.is_ready(order.name)) return false;
    const auto local = table_.find(order.name);
    if (order.tasks.empty() || !local) {
        if (placed.is_deployed && local) {
            base::log_info("{}: stopping here: it is no longer assigned to this node",
                           local->key());
        }
        withdraw(placed);
    } else {
        if (!placed.is_deployed && cleanup.delays(*local->component)) return false;
        // The worker would run a source and a sink of the same name side by side.
        if (placed.local && placed.local->component->kind != local->component->kind) {
            withdraw(placed);
            if (!tasks_of(placed).empty()) return false;
        }
        deploy(placed, local);
    }
    order.restarts.clear();
    placed.performed = order.sequence;
    return true;
}

void deployer::withdraw(placement& placed) {
    placed.failure.clear();
    if (std::exchange(placed.is_deployed, false)) worker_.withdraw(placed.local->id());
}

// Returns whether the tasks must be replaced. A change of another component restarts nothing, but
// takes effect here at the next start or restart.
bool deployer::configure(placement& placed, const local_ptr& local) {
    const bool is_changed = !placed.local || placed.local->revision != local->revision;
    if (is_changed) placed.previous = std::exchange(placed.local, local);
    if (!local->failure.empty()) return true;
    auto& wanted = placed.wanted;
    const bool is_active = placed.is_deployed && wanted.goal != task_state::stopped;
    const bool may_lack_links = std::exchange(placed.may_lack_links, false);
    if (!is_changed && is_active && placed.order.restarts.empty() && !may_lack_links) return false;
    const auto before = std::exchange(wanted.component, table_.linked(*local));
    const auto& now = *wanted.component;
    if (!is_changed && before->same_as(now) && before->captured_by == now.captured_by) return false;
    wanted.connector = local->connector;
    wanted.revision = ++last_revision_;
    return true;
}

void deployer::deploy(placement& placed, const local_ptr& local) {
    const bool is_replaced = configure(placed, local);
    const auto goal = goal_of(placed.order.target);
    placed.wanted.goal = goal;
    placed.wanted.tasks = placed.order.tasks;
    worker::worker::outcome done = std::unexpected(local->failure);
    if (local->failure.empty()) {
        done = worker_.deploy(placed.wanted);
        if (!done) base::log_error("{}: cannot start: {}", local->key(), done.error());
    }
    if (!done) {
        withdraw(placed);
        placed.failure = done.error();
        return;
    }
    placed.failure.clear();
    if (!std::exchange(placed.is_deployed, true)) return log_start(*local, goal);
    if (is_replaced) return;
    for (const auto task : placed.order.restarts)
        (void)worker_.restart_task(local->id(), task);
}

std::vector<worker::task_status> deployer::tasks_of(const placement& placed) const {
    if (!placed.local) return {};
    auto tasks = worker_.status(placed.local->id()).tasks;
    // A connector's reason may have anything in it.
    for (auto& task : tasks) {
        if (task.problem.empty()) continue;
        task.problem = secrets_.remove_from(std::move(task.problem));
        for (const auto* local : {placed.local.get(), placed.previous.get()}) {
            if (local) task.problem = config::without_secrets(task.problem, local->hidden);
        }
    }
    if (placed.failure.empty() || !tasks.empty()) return tasks;
    const bool is_stopped = placed.order.target == target_state::stopped;
    for (const auto number : placed.order.tasks) {
        auto& task = tasks.emplace_back();
        task.task = number;
        task.name = fmt::format("{}-{}", placed.local->key(), number);
        task.state = is_stopped ? task_state::stopped : task_state::failed;
        if (!is_stopped) task.problem = placed.failure;
    }
    return tasks;
}

void deployer::report(const std::string& name) {
    const auto found = placements_.find(name);
    if (found == placements_.end()) return;
    auto& placed = found->second;
    std::vector<std::shared_ptr<worker::task_metrics>> current;
    std::vector<core::task_report> reports;
    bool is_stopping = false;
    // Only other workers need the details in the report, whose size is limited.
    const auto detail_bytes =
        core_.is_alone() ? 0 : report_detail_bytes / std::max(placed.order.tasks.size(), 1UZ);
    for (auto& task : tasks_of(placed)) {
        is_stopping = is_stopping || task.is_leaving;
        reports.push_back({.task = task.task,
                           .state = task.state,
                           .problem = std::move(task.problem),
                           .figures = task.metrics ? task.metrics->figures(detail_bytes) : ""});
        if (task.metrics) current.push_back(task.metrics);
    }
    if (is_stopping) {
        stopping_.insert(name);
    } else {
        stopping_.erase(name);
    }
    auto drained = std::exchange(placed.metrics, current);
    drained.insert(drained.end(), current.begin(), current.end());
    std::vector<std::string> topics;
    for (const auto& metrics : drained) {
        metrics->inputs.take(topics);
        metrics->outputs.take(topics);
    }
    for (const auto& topic : topics) {
        const auto core = core_.lock();
        if (core->find(name) != nullptr) core->use_topic(name, topic);
    }
    const bool has_left = reports.empty() && placed.order.tasks.empty();
    core_.lock()->observe(name, placed.performed, std::move(reports));
    if (has_left && !waiting_.contains(name)) placements_.erase(found);
}

void deployer::refresh(const std::string& name) {
    const std::lock_guard lock(mutex_);
    report(name);
}

void deployer::refresh_all() {
    const std::lock_guard lock(mutex_);
    for (auto next = placements_.begin(); next != placements_.end();)
        report(std::string(next++->first));
}

bool deployer::is_idle() const {
    const std::lock_guard lock(mutex_);
    return waiting_.empty() && stopping_.empty();
}

bool deployer::has_performed(const std::string& name) const {
    const std::lock_guard lock(mutex_);
    return !waiting_.contains(name);
}

std::vector<std::string> deployer::problems() const {
    std::vector<std::string> out;
    const std::lock_guard lock(mutex_);
    for (const auto& [name, placed] : placements_) {
        for (const auto& task : tasks_of(placed)) {
            if (!task.problem.empty()) out.push_back(task.name + ": " + task.problem);
        }
    }
    return out;
}

std::vector<core::run_order> deployer::failed_orders() const {
    std::vector<core::run_order> out;
    const std::lock_guard lock(mutex_);
    for (const auto& [name, placed] : placements_) {
        if (placed.failure.empty() || stopping_.contains(name)) continue;
        if (placed.order.target != target_state::stopped) out.push_back(placed.order);
    }
    return out;
}

}  // namespace weir::connect::herder
