// task_setup: everything one run of a task needs. It is copied, because an abandoned run may
// outlive the worker.
#pragma once

#include <memory>

#include "connect/kafka/client.hpp"
#include "connect/pipeline/pipeline.hpp"
#include "connect/stores/member_store.hpp"
#include "connect/stores/position_store.hpp"
#include "connect/worker/core/cut_format.hpp"
#include "connect/worker/core/transaction_limit.hpp"
#include "connect/worker/task/run_control.hpp"
#include "connect/worker/task/task_metrics.hpp"
#include "connect/worker/task/worker_options.hpp"

namespace weir::connect::worker {

class task_memory;
class topic_watch;

struct sink_origin {
    std::string cluster_id;
    bool began_earlier = false;
};

// What a run leaves for the next run of its task.
struct task_history {
    bool has_taken_over = false;
    bool is_cut_denied = false;  // of a writer of cuts
    bool is_history_denied = false;
    std::string trouble;          // of a cut sink or a view, until it has committed again
    std::int64_t backoff_ms = 0;  // the last one of that trouble
    // Where such a sink or a stateful transform with `start` at the end found its partitions to end
    // when it first ran.
    std::optional<core::partition_offsets> first_ends;
    core::partition_offsets first_topic_ids;  // of a transform's `first_ends`
    core::transaction_limit transactions;
    bool has_lost_input = false;  // the last run of a stateless transform found a recreated topic
    // See partition_growth::take_restart().
    std::int64_t growth_restart_at_ms = 0;
    std::int64_t growth_restart_pause_ms = 0;
    // Of a sink: the stored form of each topic's core::field_history, for the next commit.
    std::map<std::string, std::string> topic_fields;
};

struct task_setup {
    std::shared_ptr<const worker_options> options;
    std::shared_ptr<const pipeline::component> component;
    const weir_connector* connector = nullptr;  // null for a transform
    std::int32_t task = 0;
    std::int64_t revision = 0;
    std::shared_ptr<stores::member_store> members;  // of sinks; may be null
    // Shared by the tasks of a worker; null outside a run.
    std::shared_ptr<stores::position_store> positions = {};
    std::shared_ptr<topic_watch> topics = {};
    std::shared_ptr<task_metrics> metrics;
    std::shared_ptr<run_control> control;
    sink_origin origin = {};  // set when a run of a sink begins
    std::shared_ptr<task_history> history = {};
    std::shared_ptr<memory_budget> budget = {};  // counts this task; null if it never runs
    std::shared_ptr<task_memory> memory = {};    // null outside a run
};

// Stands in for a component whose configuration is gone.
std::shared_ptr<const pipeline::component> absent_component(pipeline::component_kind kind,
                                                            const std::string& name,
                                                            std::string group);

// "source.applog-0": in log lines, client ids and thread names.
std::string task_name(const task_setup& of);
std::string source_transactional_id(const std::string& source);
std::string transform_transactional_id(const task_setup& of);
std::string view_transactional_id(const std::string& group);
// The result topics that a transform names.
core::topic_list outputs_of(const task_setup& of);
// The consumer group of a sink or transform.
std::string group_of(const task_setup& of);
// Unless the user sets client.id, this identifies the task's member in its group.
std::string client_id_of(const task_setup& of, const std::string& purpose);
// The cluster, the settings of the user and a log; what the caller adds comes later and wins.
kafka::client_options client_options_of(const task_setup& of, const std::string& purpose);
// The same without a log, for a client that belongs to no task.
kafka::client_options client_options_of(const worker_options& worker, std::string client_id);

void wait_while_paused(const task_setup& setup);

}  // namespace weir::connect::worker
