// member: this worker's part in its group. A loop steps the core and performs its effects with the
// parts below. The loop never waits for the cluster, a connector or a task.
#pragma once

#include "connect/herder/deployer.hpp"
#include "connect/herder/snapshot_relay.hpp"
#include "connect/herder/status_topic.hpp"
#include "connect/stores/own_topic_watch.hpp"

namespace weir::connect::herder {

class member {
  public:
    // Reads the topics, but starts no task. The error is a sentence.
    static std::expected<std::unique_ptr<member>, std::string> create(driver_options options,
                                                                      file_content file);
    ~member();

    // One thread calls these three. The first two wait, for a limited time, until this member has
    // joined its group or, if alone, has started and stopped its tasks.
    void start();
    void reload(file_content file);
    // Stops all tasks and hands them over. Requests that wait fail.
    void stop();

    // Those of the group and its topics, not of tasks.
    std::vector<std::string> problems();
    // Why stopping one node of an embedded cluster would stop the tasks of all; empty otherwise.
    std::string single_replica_problem() const;

    // Any thread may use these.
    driver_options options;
    shared_core core;
    secret_list secrets;
    component_table components;
    config_topic configs;
    std::unique_ptr<status_topic> statuses;  // null when alone
    std::unique_ptr<worker::worker> runner;
    std::unique_ptr<deployer> tasks;
    std::unique_ptr<snapshot_relay> snapshots;

  private:
    member(driver_options given, const identity& self);
    std::expected<void, std::string> confirm_owner(const worker::task_claim& claim);
    std::string admit_masks(const pipeline::component& now);
    void await_idle();
    void set_file(file_content file);
    void run();
    void pass_events();
    void update_hazards();
    void restart_disowned();
    core::effects step();
    void perform(core::effects effects);

    std::mutex mutex_;
    std::unique_ptr<file_content> reloaded_;  // under mutex_, until the loop takes it
    std::set<std::string> hazards_;           // under mutex_
    std::atomic<bool> is_idle_{false};

    // Only the loop uses these.
    std::unique_ptr<removals> removals_;
    std::int64_t brokers_due_ms_ = 0;
    std::int64_t refresh_due_ms_ = 0;
    std::thread loop_;

    std::unique_ptr<stores::own_topic_watch> own_topics_;  // last, because it uses the others
};

}  // namespace weir::connect::herder
