#include "connect/worker/supervisor.hpp"
#include "connect/worker/task/memory_budget.hpp"

#include <algorithm>

#include "base/log.hpp"
#include "base/log_levels.hpp"
#include "base/time/clock.hpp"
#include "connect/stores/position_store.hpp"
#include "connect/worker/task/state_owner.hpp"
#include "connect/worker/task_admission.hpp"
#include "connect/worker/task_run.hpp"
#include "connect/worker/topics/topic_watch.hpp"

namespace weir::connect::worker {
namespace {

call_end clean_up_own(component_hooks& hooks, const task_setup& setup, removal wanted) {
    if (wanted.is_local || !wanted.successor.empty()) return hooks.clean_up(setup, wanted);
    auto own = setup;
    own.component = wanted.component;
    if (!own.component) {
        const auto& [kind, name] = wanted.id;
        const auto stored = hooks.store().find(stores::component_key(kind, name));
        if (!stored) return {};
        own.component = std::make_shared<const pipeline::component>(pipeline::component{
            .kind = kind, .name = name, .was = stored->was, .group = stored->group});
    }
    const auto is_foreign = is_foreign_state(own);
    if (!is_foreign) return {WEIR_RETRY, "the cluster does not say which group of workers owns it"};
    // The group that has taken the component over still needs its slot and its state.
    wanted.is_local = *is_foreign;
    return hooks.clean_up(setup, wanted);
}

constexpr core::time_ms problem_interval_ms = 1000;

component_id component_of(const supervised_task& task) {
    return {.kind = task.setup.component->kind, .name = task.setup.component->name};
}

core::event::ended event_of(run_end ended) {
    return {.now = base::steady_ms(),
            .how = ended.how,
            .reason = std::move(ended.reason),
            .backoff_ms = ended.backoff_ms};
}

}  // namespace

supervisor::supervisor(worker_options options, stores::component_store store)
    : options_(std::make_shared<worker_options>(std::move(options))),
      members_(std::make_shared<stores::member_store>(options_->data_dir)),
      positions_(std::make_shared<stores::position_store>()),
      topics_(std::make_shared<topic_watch>(*options_)),
      hooks_(std::move(store)),
      clock_([this] { run_clock(); }) {}

supervised_component* supervisor::find(const component_id& id) {
    const auto found = components_.find(id);
    return found == components_.end() ? nullptr : &found->second;
}

void supervisor::deploy(const component_id& id, deployment wanted) {
    if (wanted.tasks.empty() && find(id) == nullptr) return;
    const bool has_state = !wanted.tasks.empty() && wanted.component->is_stateful;
    hooks_.use_state(id, has_state ? group_of({.component = wanted.component}) : "");
    auto& component = components_[id];
    component.id = id;
    for (const auto& task : component.tasks) {
        if (task->is_leaving) continue;
        task->is_leaving = task->setup.revision != wanted.revision ||
                           !std::ranges::binary_search(wanted.tasks, task->setup.task);
        if (task->is_leaving) {
            set_goal(task, task_state::stopped);
        } else if (wanted.goal != component.wanted.goal) {
            set_goal(task, wanted.goal);
        }
    }
    if (wanted.tasks.empty()) wanted.goal = component.wanted.goal;
    component.wanted = std::move(wanted);
    reconcile(component);
}

void supervisor::remove(removal wanted) {
    const auto id = wanted.id;
    auto& removing = components_[id].removing;
    if (!removing) removing = std::make_unique<supervised_removal>(std::move(wanted));
    note_change(id);
    deploy(id, {});
}

void supervisor::restart(const task_ptr& task) {
    step(task, core::event::restart_asked{base::steady_ms()});
}

void supervisor::reconcile(supervised_component& component) {
    auto& tasks = component.tasks;
    std::erase_if(tasks, [](const task_ptr& task) {
        return task->is_leaving && !task->supervision.is_present();
    });
    if (component.removing) {
        if (tasks.empty() && !component.removing->control) launch_removal(*component.removing);
        return;
    }
    const bool is_outdated =
        !tasks.empty() && tasks.front()->setup.revision != component.wanted.revision;
    if (!is_outdated && !is_stopping_) add_missing_tasks(component);
    if (tasks.empty()) components_.erase(components_.find(component.id));
}

void supervisor::add_missing_tasks(supervised_component& component) {
    const auto& wanted = component.wanted;
    auto& tasks = component.tasks;
    auto place = tasks.begin();
    for (const auto number : wanted.tasks) {
        while (place != tasks.end() && (*place)->setup.task < number)
            ++place;
        if (place != tasks.end() && (*place)->setup.task == number) continue;
        task_setup setup{.options = options_,
                         .component = wanted.component,
                         .connector = wanted.connector,
                         .task = number,
                         .revision = wanted.revision,
                         .members = members_,
                         .positions = positions_,
                         .topics = topics_,
                         .metrics = std::make_shared<task_metrics>(),
                         .history = std::make_shared<task_history>(),
                         .budget = options_->budget->add_task()};
        place = tasks.insert(place, std::make_shared<supervised_task>(std::move(setup)));
        set_goal(*place, wanted.goal);
    }
}

void supervisor::set_goal(const task_ptr& task, task_state goal) {
    const auto now = base::steady_ms();
    if (goal == task_state::running) return step(task, core::event::run_asked{now});
    if (goal == task_state::paused) return step(task, core::event::pause_asked{now});
    step(task, core::event::stop_asked{now});
}

void supervisor::step(const task_ptr& task, const core::event_type& event) {
    const auto before = task->supervision.state();
    bool is_news = true;
    for (const auto effect : task->supervision.step(event)) {
        switch (effect) {
            case core::effect::launch:
                if (auto refused = launch(task)) is_news = refuse(*task, std::move(*refused));
                break;
            case core::effect::ask_end:
                task->control->ask_end();
                break;
            case core::effect::pause:
                task->control->pause(true);
                break;
            case core::effect::resume:
                task->control->pause(false);
                break;
            case core::effect::give_up:
                abandon(task->thread, *task->control);
                ++task->hung_run_count;
                base::log_error("{}: {}", task_name(task->setup), task->supervision.reason());
                break;
        }
    }
    if (task->supervision.state() != before) task->setup.metrics->state_since_ms = base::wall_ms();
    if (const auto due = task->deadline()) wake_at(*due);
    if (is_news || task->supervision.state() != before) note_change(component_of(*task));
}

bool supervisor::refuse(supervised_task& task, run_end why) {
    const bool is_news = !why.reason.empty() && why.reason != task.supervision.reason();
    if (is_news) base::log_error("{}: {}", task_name(task.setup), why.reason);
    task.ticket.reset();
    task.supervision.step(event_of(std::move(why)));
    return is_news;
}

// An abandoned run may outlive the worker, so its thread shares the supervisor.
std::optional<run_end> supervisor::launch(const task_ptr& task) {
    const bool is_first = find(component_of(*task))->tasks.front() == task;
    if (auto refused = admit_run(admission_, *task, is_first)) return refused;
    task->control = std::make_shared<run_control>();
    task->control->on_began = [this, weak_task = std::weak_ptr(task),
                               &control = *task->control]() noexcept {
        const std::lock_guard lock(mutex);
        if (control.is_given_up()) return;
        const auto began = weak_task.lock();
        note_began(*began, base::steady_ms());
        step(began, core::event::began{base::steady_ms()});
    };
    auto thread =
        limits::try_start_thread([self = shared_from_this(), task, setup = task->setup_of_run()] {
            auto ended = run_task(setup, self->hooks());
            const std::lock_guard lock(self->mutex);
            if (setup.control->is_given_up()) {
                --task->hung_run_count;
                return;
            }
            self->retire(task->thread);
            task->ticket.reset();
            self->step(task, event_of(std::move(ended)));
            if (task->is_leaving) self->reconcile(*self->find(component_of(*task)));
        });
    if (!thread)
        return run_end{core::end_kind::lacks_prerequisite, thread.error(), admission_retry_ms};
    task->thread = std::move(*thread);
    task->setup.metrics->started_ms = base::wall_ms();
    ++active_count_;
    return std::nullopt;
}

void supervisor::launch_removal(supervised_removal& removing) {
    const task_setup setup{.options = options_,
                           .connector = removing.wanted.connector,
                           .metrics = std::make_shared<task_metrics>(),
                           .control = std::make_shared<run_control>()};
    auto thread =
        limits::try_start_thread([self = shared_from_this(), setup, wanted = removing.wanted] {
            base::log_as_connector(wanted.id.name);
            const auto end = clean_up_own(self->hooks(), setup, wanted);
            const std::lock_guard lock(self->mutex);
            if (setup.control->is_given_up()) return;
            auto& component = *self->find(wanted.id);
            self->retire(component.removing->thread);
            self->end_removal(component, end);
        });
    if (!thread) return;  // the clock tries again
    removing.thread = std::move(*thread);
    removing.control = setup.control;
    removing.deadline = base::steady_ms() + options_->stop_timeout.count();
    wake_at(removing.deadline);
    ++active_count_;
}

void supervisor::end_removal(supervised_component& component, const call_end& end) {
    if (!end.is_ok()) {
        base::log_error("{}: cleanup after removal failed: {}",
                        stores::component_key(component.id.kind, component.id.name), end.reason);
    }
    component.removing.reset();
    note_change(component.id);
    reconcile(component);
}

void supervisor::retire(std::jthread& thread) {
    if (thread.joinable()) retired_.push_back(std::move(thread));
    if (--active_count_ == 0) became_idle_.notify_all();
}

void supervisor::abandon(std::jthread& thread, run_control& control) {
    control.give_up();
    has_abandoned_ = true;
    thread.detach();
    retire(thread);
}

void supervisor::note_change(const component_id& id) {
    changed_.insert(id);
    if (!std::exchange(has_news_, true)) clock_due_.notify_one();
}

void supervisor::request_stop() {
    is_stopping_ = true;
    for (const auto& [id, component] : components_) {
        for (const auto& task : component.tasks)
            set_goal(task, task_state::stopped);
    }
}

void supervisor::await_stop(std::unique_lock<std::mutex>& lock) {
    became_idle_.wait(lock, [this] { return active_count_ == 0; });
}

void supervisor::join() {
    hooks().close();
    {
        const std::lock_guard lock(mutex);
        is_joining_ = true;
    }
    clock_due_.notify_one();
    clock_.join();
}

void supervisor::wake_at(core::time_ms time) {
    if (time >= wake_at_) return;
    wake_at_ = time;
    clock_due_.notify_one();
}

// Visits the tasks only when a deadline or the check for problems is due.
void supervisor::run_clock() {
    core::time_ms problems_at = 0;
    std::unique_lock lock(mutex);
    while (!is_joining_ || !retired_.empty()) {
        if (const auto now = base::steady_ms(); now >= wake_at_) {
            const bool checks_problems = now >= problems_at;
            if (checks_problems) problems_at = now + problem_interval_ms;
            wake_at_ = problems_at;
            for (auto next = components_.begin(); next != components_.end();) {
                auto& component = (next++)->second;
                if (checks_problems) check_problems(component);
                check_deadlines(component, now);
            }
        }
        auto retired = std::exchange(retired_, {});
        const bool notifies = std::exchange(has_news_, false) && !is_stopping_;
        lock.unlock();
        if (notifies && options_->on_change) options_->on_change();
        for (auto& each : retired)
            each.join();
        lock.lock();
        if (has_news_ || is_joining_) continue;
        clock_due_.wait_for(lock, milliseconds(wake_at_ - base::steady_ms()));
    }
}

void supervisor::check_deadlines(supervised_component& component, core::time_ms now) {
    if (auto* removing = component.removing.get(); removing != nullptr && removing->control) {
        if (now < removing->deadline) return wake_at(removing->deadline);
        abandon(removing->thread, *removing->control);
        return end_removal(
            component,
            {WEIR_FATAL, "the connector did not return from deleted(); its thread was abandoned"});
    }
    for (const auto& task : component.tasks) {
        if (now >= task->ticket_until_ms) task->ticket.reset();
        if (task->supervision.is_present()) task->control->retry_ask_end();
        const auto due = task->deadline();
        if (due) *due <= now ? step(task, core::event::tick{now}) : wake_at(*due);
    }
    reconcile(component);
}

void supervisor::check_problems(const supervised_component& component) {
    log_problems(component.tasks);
    for (const auto& task : component.tasks) {
        const auto before = std::exchange(task->noted_reason, task->reason());
        if (before != task->noted_reason) note_change(component.id);
    }
}

}  // namespace weir::connect::worker
