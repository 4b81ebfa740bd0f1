#include "tests/sim/herder/process.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "tests/sim/herder/referee.hpp"

namespace weir::sim::herder {

using enum task_run::phase;

process::process(cluster& kafka, referee& judge, member_options options)
    : self(std::move(options)),
      core(self),
      kafka_(kafka),
      judge_(judge),
      clock_offset_ms_(kafka.below(1'000'000)),
      worker_ticks_(kafka.one_in(3) ? 30 : 3),
      contact_at_(kafka.now) {}

void process::tick() {
    if (kafka_.now < frozen_until) return;
    read_cluster();
    write();
    perform(core.step(kafka_.now + clock_offset_ms_));
    if (kafka_.mode != group_mode::alone && kafka_.now - contact_at_ > session_ms)
        kafka_.check(ordered_.empty(), self.incarnation, "keeps tasks without a lease");
    while (!orders_.empty() && kafka_.is_due(worker_ticks_))
        deploy();
    for (auto& [name, placed] : deployments) {
        advance(name, placed);
        if (!placed.is_reported && kafka_.is_due(worker_ticks_)) report(name, placed);
    }
}

void process::load_file(const pipeline_file& loaded) {
    file = loaded.components;
    // As in the driver, the tasks restart if anything in a definition has changed.
    for (auto& each : file)
        each.revision = each.revision * 2 + std::ssize(each.config) % 2;
    core.set_file(file, loaded.modified_ms);
}

void process::reread_configs() {
    core.reset_config();
    config_offset = 0;
}

void process::reread_statuses() {
    core.reset_status();
    status_offset = 0;
}

bool process::is_busy() const {
    return !requests_.empty() || !orders_.empty() || needs_write_ || config_epoch_;
}

bool process::is_connected() const {
    return kafka_.now >= std::max(cut_off_until, kafka_.down_until);
}

// May stop in the middle of a transaction.
void process::read_configs(std::int64_t count) {
    const auto& stored = kafka_.configs.stored;
    for (auto next = stored.lower_bound(config_offset); next != stored.end(); ++next) {
        if (count-- == 0) return;
        core.apply_config(next->second, next->first);
        config_offset = next->first + 1;
    }
    config_offset = kafka_.configs.end;
    core.config_loaded();
}

void process::read_cluster() {
    if (is_connected()) contact_at_ = kafka_.now;
    if (kafka_.mode == group_mode::brokers) {
        if (is_connected()) kafka_.broker_contacts[self.incarnation] = kafka_.now;
        if (can_read()) brokers_.live = kafka_.live_brokers();
        brokers_.has_session = kafka_.now - contact_at_ < session_ms / 2;
        core.set_brokers(brokers_);
    }
    if (!can_read()) return;
    if (kafka_.is_due(2)) read_configs(kafka_.is_due(3) ? kafka_.configs.end : kafka_.below(4));
    if (!kafka_.is_due(2)) return;
    const auto& stored = kafka_.statuses.stored;
    for (auto next = stored.lower_bound(status_offset); next != stored.end(); ++next)
        core.apply_status(next->second);
    status_offset = kafka_.statuses.end;
}

void process::perform(const effects& wanted) {
    needs_write_ = wanted.needs_write;
    if (kafka_.mode == group_mode::alone)
        kafka_.check(!needs_write_ && wanted.status.empty(), self.id, "writes although alone");
    for (const auto& each : wanted.warnings)
        kafka_.trace(self.incarnation, each);
    for (const auto& order : wanted.orders) {
        kafka_.trace(self.incarnation, fmt::format("run {} {}", order.name, order.tasks));
        ordered_.erase(order.name);
        if (!order.tasks.empty()) ordered_.insert(order.name);
        orders_.push_back({.order = order});
        if (order.needs_load) orders_.back().component = *core.find(order.name);
    }
    if (!is_connected()) return;
    for (const auto& [name, kind, task] : wanted.fences)
        kafka_.take_id({name, task});
    for (const auto& each : wanted.status) {
        // Heartbeats fail only by a fault of the process, so that the referee can judge removals.
        if (kafka_.is_calm || each.key.starts_with("heartbeat") || !kafka_.one_in(8)) {
            kafka_.statuses.append(each);
        } else if (kafka_.one_in(2)) {
            kafka_.late_statuses.emplace(kafka_.now + kafka_.below(5000), each);
        }
    }
}

void process::write() {
    if (!can_read() || kafka_.now < std::max(retry_at_, read_only_until)) return;
    if (!config_epoch_) {
        if (needs_write_ || !requests_.empty()) config_epoch_ = ++kafka_.config_epoch;
    } else if (!decided_) {
        read_configs(kafka_.configs.end);
        is_request_ = !needs_write_ && !requests_.empty();
        decided_ =
            is_request_ ? core.decide(requests_.front()) : accepted_change{.writes = core.plan()};
    } else if (kafka_.is_due(2)) {
        commit();
        config_epoch_.reset();
        decided_.reset();
    }
}

void process::commit() {
    if (config_epoch_ != kafka_.config_epoch) {
        retry_at_ = kafka_.now + kafka_.below(1000);
        return;
    }
    if (is_request_) {
        judge_.on_decision(requests_.front(), *decided_);
        requests_.pop_front();
    }
    if (!*decided_) return;
    for (const auto& each : (*decided_)->writes) {
        judge_.on_record(*this, each);
        kafka_.configs.append(each);
    }
    ++kafka_.configs.end;  // the transaction's marker
    read_configs(kafka_.configs.end);
}

void process::deploy() {
    const auto& order = orders_.front().order;
    auto& placed = deployments[order.name];
    if (order.needs_load) placed.component = orders_.front().component;
    for (auto& [task, run] : placed.runs) {
        if (order.needs_load || order.target == target_state::stopped) run.is_stopping = true;
        if (!std::ranges::binary_search(order.tasks, task)) run.is_stopping = true;
        if (std::ranges::binary_search(order.restarts, task)) run.is_stopping = true;
    }
    placed.order = order;
    placed.is_reported = false;
    orders_.pop_front();
}

void process::advance(const std::string& name, deployment& placed) {
    const auto ended = std::erase_if(placed.runs, [&](const auto& each) {
        if (!each.second.is_stopping || !kafka_.is_due(20)) return false;
        const task_id task(name, each.first);
        if (kafka_.task_epochs[task] == each.second.epoch) kafka_.open_transactions.erase(task);
        return true;
    });
    if (ended > 0) placed.is_reported = false;
    // A task that starts paused does not take its transactional id.
    if (placed.order.target != target_state::running) return;
    for (const auto task : placed.order.tasks) {
        const auto [entry, is_added] = placed.runs.try_emplace(task);
        if (is_added) entry->second.component = placed.component;
        if (advance({name, task}, entry->second)) placed.is_reported = false;
    }
}

bool process::advance(const task_id& task, task_run& run) {
    if (run.is_stopping || run.at == failed || !can_read() || !kafka_.is_due(3)) return false;
    if (run.at == idle) {
        run.epoch = kafka_.take_id(task);
        run.at = has_id;
    } else if (run.epoch != kafka_.task_epochs[task]) {
        run.at = idle;
    } else if (run.at == has_id) {
        read_configs(kafka_.configs.end);
        run.at = core.owns(task.first, task.second) ? active : idle;
        if (run.at == idle) return false;
        judge_.on_begin(*this, task, run);
        kafka_.open_transactions.insert(task);
        core.use_topic(task.first, "topic");
    } else if (!kafka_.is_calm && kafka_.one_in(1000)) {
        run.at = failed;
    }
    return run.at != active || run.began_at == kafka_.now;
}

void process::report(const std::string& name, deployment& placed) {
    const auto target = placed.order.target;
    std::map<std::int32_t, task_state> states;
    for (const auto task : placed.order.tasks)
        states[task] = target == target_state::stopped ? task_state::stopped : task_state::paused;
    for (const auto& [task, run] : placed.runs) {
        if (run.at == failed) {
            states[task] = task_state::failed;
        } else if (run.is_stopping || target == target_state::running) {
            states[task] = run.at == active ? task_state::running : task_state::restarting;
        }
    }
    std::vector<task_report> tasks;
    tasks.reserve(states.size());
    for (const auto& [task, state] : states)
        tasks.push_back({.task = task, .state = state});
    core.observe(name, placed.order.sequence, std::move(tasks));
    placed.is_reported = true;
}

}  // namespace weir::sim::herder
