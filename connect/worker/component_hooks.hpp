// component_hooks: calls the hooks created, updated and deleted of connectors, releases the state
// of transforms, and records both in the component store. Thread safe; calls block.
//
// The hooks of one component run one at a time, but an abandoned call delays no other. Each worker
// of a group has its own store, so a hook may be called once on each of them.
#pragma once

#include <condition_variable>
#include <map>
#include <mutex>

#include "connect/stores/component_store.hpp"
#include "connect/worker/deployment.hpp"
#include "connect/worker/task/plugin_task.hpp"

namespace weir::connect::worker {

class component_hooks {
  public:
    explicit component_hooks(stores::component_store store) : store_(std::move(store)) {}

    // Precedes each run. Does nothing if the component is unchanged or the run has to end.
    call_end prepare(const task_setup& setup);
    // `setup` needs no component.
    call_end clean_up(task_setup setup, const removal& removed);

    // Protects the state of `group` from release, as a renamed transform may keep its group. An
    // empty group ends the protection.
    void use_state(const component_id& user, std::string group);
    // Calls that return later are not recorded, because another worker may own the store by then.
    void close();

    stores::component_store& store() { return store_; }

  private:
    call_end announce(const task_setup& setup, const std::string& key);
    call_end switch_state(const task_setup& setup, const std::string& key);
    call_end hand_over(const stores::seen_component& stored, const removal& removed);
    bool is_state_unused(const std::string& group);
    // False if the run has to end.
    bool begin_turn(const task_setup& setup, const std::string& key);
    void end_turn(const task_setup& setup, const std::string& key);
    // Null removes the component.
    call_end record(const task_setup& setup, const std::string& key,
                    const stores::seen_component* component);

    stores::component_store store_;
    std::mutex mutex_;  // of all that follows
    std::condition_variable turn_ended_;
    std::map<std::string, std::shared_ptr<run_control>> callers_;
    std::map<std::string, std::string> state_groups_;
    bool is_closed_ = false;
};

}  // namespace weir::connect::worker
