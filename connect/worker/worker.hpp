// worker: runs and supervises the components of a pipeline, one thread per task, and provides their
// status and metrics. It reaches the cluster only as a Kafka client.
//
// All functions may be called from any thread. Only stop_all() and the destructor wait for tasks.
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
#include "connect/worker/deployment.hpp"
#include "connect/worker/task/snapshot_calls.hpp"
#include "connect/worker/task/worker_options.hpp"

namespace weir::connect::worker {

class lag_watch;
class orphan_fencer;
class supervisor;

class worker {
  public:
    // The error: the memory of components cannot be read.
    static std::expected<std::unique_ptr<worker>, std::string> create(worker_options options);
    // Stops everything.
    ~worker();
    worker(const worker&) = delete;
    worker& operator=(const worker&) = delete;

    using outcome = std::expected<void, std::string>;

    // Starts, stops, pauses and resumes tasks until they match `wanted`; the others are not
    // disturbed. Tasks of another revision, and a removal, end before any task starts.
    outcome deploy(deployment wanted);
    // Stops the component's tasks. Each leaves the status when it has ended or was abandoned.
    void withdraw(const component_id& which);
    // Withdraws the component and, if it is in seen(), calls its hook deleted(). A failure is
    // logged, and the component then stays in seen().
    void remove(removal wanted);
    // Aborts the open transaction of a task whose worker has died and that
    // no worker starts. `group` is the transform's option.
    void fence(const component_id& which, std::string group = {}, std::int32_t task = 0);
    // Components that connectors were told of, started or not.
    std::vector<seen_id> seen() const;
    // The option `was` with which the component last ran here; its own if that was none.
    std::string last_was(const pipeline::component& component) const;
    // Remembers the option `was` of a component that has not run here.
    outcome note_rename(const pipeline::component& component);
    // The component is of this pipeline file from now on.
    outcome assign(const component_id& which, std::string file);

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
    component_status status(const component_id& which) const;
    // The components whose tasks, states or reasons have changed since the last call. One that has
    // left this worker is listed once, without tasks.
    std::vector<component_status> take_changes();
    // kafka_connect_* and the samples of the connectors.
    std::vector<base::metric_family> metrics() const;

  private:
    explicit worker(std::shared_ptr<supervisor> tasks);

    std::shared_ptr<supervisor> supervisor_;
    std::unique_ptr<lag_watch> lags_;
    std::unique_ptr<orphan_fencer> orphans_;
};

}  // namespace weir::connect::worker
