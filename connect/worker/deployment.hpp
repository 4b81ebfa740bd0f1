// deployment: what a worker is asked to run or remove, and the status that it reports.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "connect/pipeline/pipeline.hpp"
#include "connect/worker/core/supervision.hpp"
#include "connect/worker/task/task_metrics.hpp"

namespace weir::connect::worker {

using core::task_state;

struct component_id {
    pipeline::component_kind kind = pipeline::component_kind::source;
    std::string name;

    auto operator<=>(const component_id&) const = default;
};

// The part of a component that this worker runs.
struct deployment {
    std::shared_ptr<const pipeline::component> component;
    const weir_connector* connector = nullptr;  // outlives the worker; null for a transform
    // Identifies the configuration. Another value replaces all tasks.
    std::int64_t revision = 0;
    std::vector<std::int32_t> tasks = {};   // each below task_count()
    task_state goal = task_state::running;  // or paused, or stopped
};

// The number of tasks on all workers together.
std::int32_t task_count(const pipeline::component& component);

struct removal {
    component_id id;
    const weir_connector* connector = nullptr;
    // The last configuration, if known. Otherwise the hook gets this worker's stored copy.
    std::shared_ptr<const pipeline::component> component = {};
    // Only this worker's memory and local state are removed: no hook runs, and the cut stays.
    bool is_local = false;
    // The component's new name. Its state stays, and no hook runs.
    std::string successor = {};
};

struct task_status {
    std::int32_t task = 0;
    std::int64_t revision = 0;
    bool is_leaving = false;  // withdrawn or replaced, but its run has not ended yet
    std::string name;         // as in the log: "sink.hook-0"
    task_state state = task_state::unassigned;
    // Why it is FAILED or RESTARTING, or what it has trouble with while it is RUNNING.
    std::string reason;
    // The reason with its duration and backlog, as the log shows it; empty if the reason is.
    std::string problem;
    std::uint64_t records_in = 0;                // polled, read
    std::uint64_t records_out = 0;               // written, sent
    std::shared_ptr<task_metrics> metrics = {};  // for its figures() and topics
};

struct component_status {
    component_id id;
    std::string type;
    task_state state = task_state::unassigned;  // what was asked for: RUNNING, PAUSED, STOPPED
    std::vector<task_status> tasks;             // those of this worker, in ascending order
    bool is_removing = false;                   // remove() has not finished
};

// One that connectors were told of.
struct seen_id {
    component_id id;
    std::string type;  // empty if it is known only from note_rename()
    std::string file;  // the pipeline file that has it; empty: not known
    std::string was;
    plugin::component_settings settings;
};

}  // namespace weir::connect::worker
