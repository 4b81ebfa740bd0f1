// deployer: passes the core's orders to the worker, and reports the worker's tasks to the core.
// Thread safe; no call waits for a task.
#pragma once

#include <map>
#include <set>

#include "connect/herder/component_table.hpp"
#include "connect/herder/removals.hpp"

namespace weir::connect::herder {

class deployer {
  public:
    deployer(shared_core& core, component_table& table, const secret_list& secrets,
             worker::worker& worker)
        : core_(core), table_(table), secrets_(secrets), worker_(worker) {}

    // For the loop: performs these orders and the earlier ones that had to wait.
    void perform(std::vector<core::run_order> orders, const removals& cleanup);

    // Bring the core's view of this member's tasks, figures and topics up to date.
    void refresh(const std::string& name);
    void refresh_all();

    // Whether all orders are performed, and no task is still stopping for one.
    bool is_idle() const;
    bool has_performed(const std::string& name) const;
    // One line for each task that has a problem.
    std::vector<std::string> problems() const;
    // The orders of the connectors that this member cannot load.
    std::vector<core::run_order> failed_orders() const;

  private:
    struct placement {
        core::run_order order;
        std::int64_t performed = 0;  // the sequence of the last order that the worker has
        local_ptr local;
        local_ptr previous;  // its tasks may still be stopping
        worker::deployment wanted;
        std::string failure;
        bool is_deployed = false;
        bool may_lack_links = false;  // to a connector that was loaded after this one started
        // Kept for the topics of a task that has left the worker.
        std::vector<std::shared_ptr<worker::task_metrics>> metrics;
    };

    void accept(core::run_order order);
    bool try_perform(placement& placed, const removals& cleanup);
    void withdraw(placement& placed);
    bool configure(placement& placed, const local_ptr& local);
    void deploy(placement& placed, const local_ptr& local);
    std::vector<worker::task_status> tasks_of(const placement& placed) const;
    void report(const std::string& name);

    shared_core& core_;
    component_table& table_;
    const secret_list& secrets_;
    worker::worker& worker_;

    mutable std::mutex mutex_;  // of all that follows; taken before any other
    std::map<std::string, placement> placements_;
    std::set<std::string> waiting_;
    std::set<std::string> stopping_;
    std::int64_t last_revision_ = 0;
};

}  // namespace weir::connect::herder
