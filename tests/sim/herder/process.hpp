// process: a real herder_core with a model of its driver and of the worker. Every action takes a
// random time, and the process may freeze or die between any two.
#pragma once

#include <list>

#include "tests/sim/herder/cluster.hpp"

namespace weir::sim::herder {

class referee;

struct task_run {
    enum class phase : std::uint8_t { idle, has_id, active, failed };

    phase at = phase::idle;
    bool is_stopping = false;
    std::int64_t epoch = 0;
    definition component;
    time_ms began_at = 0;
    // The referee's count of this process's removals from the group when the run began.
    std::int64_t removals = 0;
};

struct pipeline_file {
    std::vector<definition> components;
    time_ms modified_ms = 0;
};

// One component in the worker.
struct deployment {
    run_order order;
    definition component;
    std::map<std::int32_t, task_run> runs;
    bool is_reported = false;
};

class process {
  public:
    process(cluster& kafka, referee& judge, member_options options);

    void tick();
    void load_file(const pipeline_file& loaded);
    void submit(change request) { requests_.push_back(std::move(request)); }
    void reread_configs();
    void reread_statuses();
    bool is_busy() const;

    const member_options self;
    herder_core core;
    std::vector<definition> file;
    std::map<std::string, deployment> deployments;
    std::int64_t config_offset = 0;
    std::int64_t status_offset = 0;

    // Faults:
    time_ms frozen_until = 0;
    time_ms cut_off_until = 0;
    time_ms lags_until = 0;       // it writes, but reads nothing
    time_ms read_only_until = 0;  // of the config topic

  private:
    bool is_connected() const;
    bool can_read() const { return is_connected() && kafka_.now >= lags_until; }
    void read_configs(std::int64_t count);
    void read_cluster();
    void perform(const effects& wanted);
    void write();
    void commit();
    void deploy();
    void advance(const std::string& name, deployment& placed);
    // Returns whether the run has changed.
    bool advance(const task_id& task, task_run& run);
    void report(const std::string& name, deployment& placed);

    cluster& kafka_;
    referee& judge_;
    time_ms clock_offset_ms_;
    std::size_t worker_ticks_;  // mean time that the worker takes for an order or a report
    time_ms contact_at_;
    broker_view brokers_;
    std::set<std::string> ordered_;  // components whose last order has tasks
    std::list<deployment> orders_;

    std::list<change> requests_;
    bool needs_write_ = false;
    time_ms retry_at_ = 0;
    // The transaction in progress:
    std::optional<std::int64_t> config_epoch_;
    std::optional<decision> decided_;
    bool is_request_ = false;
};

}  // namespace weir::sim::herder
