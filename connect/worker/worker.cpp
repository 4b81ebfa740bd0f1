#include "connect/worker/worker.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "connect/data/value.hpp"
#include "connect/kafka/builtin/security.hpp"
#include "connect/limits/process_limits.hpp"
#include "connect/worker/lag_watch.hpp"
#include "connect/worker/metrics.hpp"
#include "connect/worker/orphan_fencer.hpp"
#include "connect/worker/supervisor.hpp"

namespace weir::connect::worker {
namespace {

// The sinks and transforms. A client error may mean that the cluster is unreachable.
std::vector<lag_watch::watched> readers_of(supervisor& tasks) {
    std::vector<lag_watch::watched> out;
    const std::lock_guard lock(tasks.mutex);
    for (const auto& [id, component] : tasks.components()) {
        if (id.kind == pipeline::component_kind::source || component.tasks.empty()) continue;
        auto& reader = out.emplace_back();
        for (const auto& task : component.tasks) {
            reader.tasks.push_back(task->setup);
            const bool had_error = task->setup.metrics->had_client_error.exchange(false);
            if (had_error || task->is_stalled()) reader.is_stalled = true;
        }
    }
    return out;
}

component_status status_of(const component_id& id, const supervised_component* component) {
    component_status out{.id = id};
    if (component == nullptr) return out;
    out.is_removing = component->removing != nullptr;
    if (component->tasks.empty()) return out;
    out.type = component->tasks.front()->setup.component->type;
    out.state = component->wanted.goal;
    out.tasks = task_statuses(component->tasks);
    return out;
}

metered_component metered_of(const supervised_component& component) {
    const auto& first = component.tasks.front()->setup;
    metered_component out{.name = component.id.name,
                          .kind = component.id.kind,
                          .status = core::state_name(component.wanted.goal),
                          .type = first.component->type};
    if (first.connector != nullptr) out.version = data::view(first.connector->version);
    for (const auto& task : component.tasks) {
        out.tasks.push_back({.task = task->setup.task,
                             .status = core::state_name(task->supervision.state()),
                             .metrics = task->setup.metrics,
                             .has_problem = !task->reason().empty()});
    }
    return out;
}

worker::outcome missing_component(const component_id& id) {
    return std::unexpected(stores::component_key(id.kind, id.name) + " does not run on this node");
}

std::optional<std::uint64_t> cgroup_memory_limit() {
    std::optional<std::uint64_t> lowest;
    for (const auto& each : limits::read_limits()) {
        if (each.kind != limits::resource::memory) continue;
        lowest = std::min(lowest.value_or(UINT64_MAX), static_cast<std::uint64_t>(each.most));
    }
    return lowest;
}

bool has_fitting_connector(const deployment& wanted) {
    const auto kind = wanted.component->kind;
    if (kind == pipeline::component_kind::transform) return true;
    if (wanted.connector == nullptr) return false;
    return kind == pipeline::component_kind::source ? wanted.connector->source != nullptr
                                                    : wanted.connector->sink != nullptr;
}

}  // namespace

worker::worker(std::shared_ptr<supervisor> tasks)
    : supervisor_(std::move(tasks)),
      lags_(std::make_unique<lag_watch>([this] { return readers_of(*supervisor_); })),
      orphans_(std::make_unique<orphan_fencer>(supervisor_->options())) {}

std::expected<std::unique_ptr<worker>, std::string> worker::create(worker_options options) {
    auto seen = stores::component_store::open(options.data_dir);
    if (!seen) return std::unexpected(seen.error());
    // After an error each task tries again, and reports it.
    if (!options.security) {
        options.security =
            kafka::builtin::make_security({.settings = options.client_settings}).value_or(nullptr);
    }
    if (options.memory_budget_bytes == 0)
        options.memory_budget_bytes = core::default_budget(cgroup_memory_limit());
    options.budget = std::make_shared<memory_budget>(options.memory_budget_bytes);
    return std::unique_ptr<worker>(
        new worker(std::make_shared<supervisor>(std::move(options), std::move(*seen))));
}

worker::~worker() {
    stop_all();
    supervisor_->join();
}

worker::outcome worker::deploy(deployment wanted) {
    const auto& component = *wanted.component;
    const component_id id{.kind = component.kind, .name = component.name};
    if (!has_fitting_connector(wanted)) {
        return std::unexpected(
            fmt::format("type {} is not a {}", component.type, table_of(component.kind)));
    }
    std::ranges::sort(wanted.tasks);
    for (const auto task : wanted.tasks) {
        if (task < 0 || task >= task_count(component))
            return std::unexpected(fmt::format("task {} does not exist", task));
    }
    const std::lock_guard lock(supervisor_->mutex);
    if (supervisor_->is_stopping()) return std::unexpected("the worker is stopping");
    supervisor_->deploy(id, std::move(wanted));
    return {};
}

void worker::withdraw(const component_id& which) {
    const std::lock_guard lock(supervisor_->mutex);
    supervisor_->deploy(which, {});
}

void worker::remove(removal wanted) {
    const std::lock_guard lock(supervisor_->mutex);
    if (!supervisor_->is_stopping()) supervisor_->remove(std::move(wanted));
}

void worker::fence(const component_id& which, std::string group, std::int32_t task) {
    orphans_->add(which, std::move(group), task);
}

std::vector<seen_id> worker::seen() const {
    std::vector<seen_id> out;
    for (const auto& [key, of] : supervisor_->hooks().store().all()) {
        const auto name = key.substr(key.find('.') + 1);
        out.push_back({.id = {of.kind, name},
                       .type = of.type,
                       .file = of.file,
                       .was = of.was,
                       .settings = stores::from_text(of, name, supervisor_->options()->resolve)});
    }
    return out;
}

std::string worker::last_was(const pipeline::component& component) const {
    const auto known =
        supervisor_->hooks().store().find(stores::component_key(component.kind, component.name));
    return known && !known->was.empty() ? known->was : component.was;
}

worker::outcome worker::note_rename(const pipeline::component& component) {
    if (component.was.empty()) return {};
    const auto key = stores::component_key(component.kind, component.name);
    auto& store = supervisor_->hooks().store();
    if (store.find(key)) return {};
    return store.put(
        key,
        {.kind = component.kind, .settings = "[]", .file = component.file, .was = component.was});
}

worker::outcome worker::assign(const component_id& which, std::string file) {
    const auto key = stores::component_key(which.kind, which.name);
    auto& store = supervisor_->hooks().store();
    auto known = store.find(key);
    if (!known || known->file == file) return {};
    known->file = std::move(file);
    return store.put(key, std::move(*known));
}

worker::outcome worker::restart(const component_id& which, bool only_failed) {
    const std::lock_guard lock(supervisor_->mutex);
    const auto* component = supervisor_->find(which);
    if (component == nullptr) return missing_component(which);
    for (const auto& each : component->tasks) {
        if (!only_failed || each->supervision.state() == task_state::failed)
            supervisor_->restart(each);
    }
    return {};
}

worker::outcome worker::restart_task(const component_id& which, std::int32_t task) {
    const std::lock_guard lock(supervisor_->mutex);
    const auto* component = supervisor_->find(which);
    if (component == nullptr) return missing_component(which);
    for (const auto& each : component->tasks) {
        if (each->setup.task != task) continue;
        supervisor_->restart(each);
        return {};
    }
    return std::unexpected(fmt::format("task {} does not run on this node", task));
}

worker::outcome worker::snapshot(const component_id& which,
                                 const std::shared_ptr<snapshot_call>& call) {
    const std::lock_guard lock(supervisor_->mutex);
    const auto* component = supervisor_->find(which);
    if (component == nullptr || component->tasks.empty()) return missing_component(which);
    const auto& task = *component->tasks.front();
    if (const auto goal = component->wanted.goal; goal != task_state::running) {
        return std::unexpected(
            fmt::format("the source is {}; resume it first", core::state_name(goal)));
    }
    if (task.is_leaving) return std::unexpected("the source is restarting or moving; try again");
    if (task.supervision.state() == task_state::failed || !task.control)
        return std::unexpected("the source has failed: " + task.reason());
    task.control->snapshots.add(call);
    return {};
}

void worker::stop_all() {
    std::unique_lock lock(supervisor_->mutex);
    auto watch = std::move(lags_);
    supervisor_->request_stop();
    // The watch's thread needs the mutex to finish.
    lock.unlock();
    watch.reset();
    lock.lock();
    supervisor_->await_stop(lock);
}

bool worker::has_abandoned() const {
    const std::lock_guard lock(supervisor_->mutex);
    return supervisor_->has_abandoned();
}

std::vector<component_status> worker::status() const {
    std::vector<component_status> out;
    const std::lock_guard lock(supervisor_->mutex);
    for (const auto& [id, component] : supervisor_->components())
        out.push_back(status_of(id, &component));
    return out;
}

component_status worker::status(const component_id& which) const {
    const std::lock_guard lock(supervisor_->mutex);
    return status_of(which, supervisor_->find(which));
}

std::vector<component_status> worker::take_changes() {
    std::vector<component_status> out;
    const std::lock_guard lock(supervisor_->mutex);
    for (const auto& id : supervisor_->take_changes())
        out.push_back(status_of(id, supervisor_->find(id)));
    return out;
}

std::vector<base::metric_family> worker::metrics() const {
    std::vector<metered_component> all;
    {
        const std::lock_guard lock(supervisor_->mutex);
        for (const auto& [id, component] : supervisor_->components()) {
            if (!component.tasks.empty()) all.push_back(metered_of(component));
        }
    }
    return metric_families(all, supervisor_->options()->budget->usage());
}

}  // namespace weir::connect::worker
