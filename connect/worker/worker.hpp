// worker: runs and supervises the components of a pipeline, one thread per task, and provides their
// status and metrics. It reaches the cluster only as a Kafka client.
//
// All functions may be called from any thread. A component is named by its kind and name.
//
// The worker calls a connector's hooks created, updated and deleted when a component is added,
// changed or removed. The first two run before the first task starts and are retried until they
// succeed. Completed calls are recorded in data_dir/components.json.
#pragma once

#include <expected>
#include <memory>
#include <string>
#include <vector>

#include "base/metrics.hpp"
#include "connect/pipeline/pipeline.hpp"
#include "connect/worker/core/supervision.hpp"
#include "connect/worker/snapshot_calls.hpp"
#include "connect/worker/worker_options.hpp"

namespace weir::connect::worker {

using core::task_state;

struct component_id {
    pipeline::component_kind kind = pipeline::component_kind::source;
    std::string name;

    auto operator<=>(const component_id&) const = default;
};

struct task_status {
    std::int32_t task = 0;
    std::string name;  // as in the log: "sink.hook-0"
    task_state state = task_state::unassigned;
    // Why it is FAILED or RESTARTING, or what it has trouble with while it is RUNNING.
    std::string reason;
    // The reason with its duration and backlog, as the log shows it; empty if the reason is.
    std::string problem;
    std::uint64_t records_in = 0;   // polled, read
    std::uint64_t records_out = 0;  // written, sent
};

struct component_status {
    component_id id;
    std::string type;
    task_state state = task_state::unassigned;  // what was asked for: RUNNING, PAUSED, STOPPED
    std::vector<task_status> tasks;
};

// One that connectors were told of.
struct seen_id {
    component_id id;
    std::string type;
    std::string file;  // the pipeline file that has it; empty: not known
};

class worker {
  public:
    // The error: the memory of components cannot be read.
    static std::expected<std::unique_ptr<worker>, std::string> create(worker_options options);
    // Stops everything.
    ~worker();
    worker(const worker&) = delete;
    worker& operator=(const worker&) = delete;

    using outcome = std::expected<void, std::string>;

    // Starts a component; its connector outlives the worker. An error: it is there already, or its
    // connector is of another kind.
    outcome start(pipeline::component what, const weir_connector* connector);
    // Stops it, waits for that, and starts it as it is now.
    outcome update(pipeline::component what, const weir_connector* connector);
    // Stops it and waits, at most as long as a connector may take; the worker forgets it, its
    // positions and the connector's memory stay.
    outcome forget(const component_id& which);
    // Forgets it and tells its connector that it is gone. It need not be there: one that left the
    // file while nothing ran (see seen()) is named with its connector. Waits, too, at most as long
    // as a connector may take; one that takes longer is told again by the next worker.
    outcome remove(const component_id& which, const weir_connector* connector);
    // Components that connectors were told of, started or not.
    std::vector<seen_id> seen() const;
    // The component is of this pipeline file from now on.
    outcome assign(const component_id& which, std::string file);

    // As Connect's REST; each returns at once, status() tells when it is done.
    outcome pause(const component_id& which);
    outcome resume(const component_id& which);
    outcome stop(const component_id& which);
    outcome restart(const component_id& which, bool only_failed = false);
    outcome restart_task(const component_id& which, std::int32_t task);
    // Passes the call to a source. The error says why it is not running here.
    outcome snapshot(const component_id& which, const std::shared_ptr<snapshot_call>& call);

    // Shuts down: stops all components and waits until they have ended or were abandoned.
    void stop_all();
    // Whether a connector has ever been given up: a thread of it may still be at work, so that the
    // process has to end without waiting for threads and without taking down what they use.
    bool has_abandoned() const;

    std::vector<component_status> status() const;
    // kafka_connect_* and the samples of the connectors.
    std::vector<base::metric_family> metrics() const;

  private:
    struct state;
    explicit worker(std::shared_ptr<state> state);
    std::shared_ptr<state> state_;
};

}  // namespace weir::connect::worker
