// supervisor: brings the tasks of each component in line with its deployment, and owns the threads
// of runs, of removals and of the clock. The caller holds `mutex` unless a function says otherwise.
//
// Invariants: the tasks of a component all have one revision; a task number has at most one run
// that is not abandoned; a removal runs only while its component has no task.
#pragma once

#include <condition_variable>
#include <map>
#include <mutex>
#include <set>
#include <thread>

#include "connect/worker/component_hooks.hpp"
#include "connect/worker/supervised_task.hpp"

namespace weir::connect::worker {

struct supervised_removal {
    removal wanted;
    std::shared_ptr<run_control> control = {};  // null while it waits for the tasks to end
    std::jthread thread = {};
    core::time_ms deadline = 0;
};

struct supervised_component {
    component_id id;
    deployment wanted;                                    // has no tasks after a withdrawal
    std::vector<std::shared_ptr<supervised_task>> tasks;  // in ascending order
    std::unique_ptr<supervised_removal> removing;
};

class supervisor : public std::enable_shared_from_this<supervisor> {
  public:
    supervisor(worker_options options, stores::component_store store);

    supervised_component* find(const component_id& id);
    const std::map<component_id, supervised_component>& components() const { return components_; }

    // A deployment without tasks withdraws the component.
    void deploy(const component_id& id, deployment wanted);
    void remove(removal wanted);
    void restart(const std::shared_ptr<supervised_task>& task);
    std::set<component_id> take_changes() { return std::exchange(changed_, {}); }

    // Asks all tasks to end; none starts afterwards.
    void request_stop();
    // Waits until all runs and removals have ended or were abandoned.
    void await_stop(std::unique_lock<std::mutex>& lock);
    bool is_stopping() const { return is_stopping_; }
    bool has_abandoned() const { return has_abandoned_; }

    // The caller of these does not hold `mutex`. join() follows await_stop().
    const std::shared_ptr<const worker_options>& options() const { return options_; }
    component_hooks& hooks() { return hooks_; }
    void join();

    std::mutex mutex;

  private:
    using task_ptr = std::shared_ptr<supervised_task>;

    // May erase the component.
    void reconcile(supervised_component& component);
    void add_missing_tasks(supervised_component& component);
    void set_goal(const task_ptr& task, task_state goal);
    void step(const task_ptr& task, const core::event_type& event);
    // Returns why the run was not started.
    std::optional<run_end> launch(const task_ptr& task);
    // Ends a run that was not started. Returns whether the task has a new reason.
    static bool refuse(supervised_task& task, run_end why);
    void launch_removal(supervised_removal& removing);
    void end_removal(supervised_component& component, const call_end& end);
    void retire(std::jthread& thread);
    void abandon(std::jthread& thread, run_control& control);
    void note_change(const component_id& id);

    void run_clock();
    void wake_at(core::time_ms time);
    // May erase the component.
    void check_deadlines(supervised_component& component, core::time_ms now);
    void check_problems(const supervised_component& component);

    std::shared_ptr<const worker_options> options_;
    std::shared_ptr<stores::member_store> members_;
    std::shared_ptr<stores::position_store> positions_;
    std::shared_ptr<topic_watch> topics_;
    component_hooks hooks_;
    limits::admission admission_;
    std::map<component_id, supervised_component> components_;
    std::set<component_id> changed_;
    std::vector<std::jthread> retired_;  // these are about to return, and need no lock for that
    std::size_t active_count_ = 0;       // runs and removals
    core::time_ms wake_at_ = 0;
    bool has_news_ = false;  // for on_change
    bool is_stopping_ = false;
    bool is_joining_ = false;
    bool has_abandoned_ = false;
    std::condition_variable became_idle_;
    std::condition_variable clock_due_;
    std::thread clock_;
};

}  // namespace weir::connect::worker
