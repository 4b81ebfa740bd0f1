// offsets: reads, alters and resets the offsets of a component, in the JSON of Kafka Connect's
// /connectors/NAME/offsets. Any thread of any node may call; each call has its own clients and
// blocks. The deadline limits the waits for the cluster; a connector applies its own timeouts.
#pragma once

#include <chrono>
#include <memory>
#include <string>

#include "base/json/value.hpp"
#include "connect/herder/offsets/failure.hpp"
#include "connect/pipeline/pipeline.hpp"
#include "connect/worker/task/worker_options.hpp"

namespace weir::connect::offsets {

struct target {
    std::shared_ptr<const worker::worker_options> options;
    std::shared_ptr<const pipeline::component> component;
    const weir_connector* connector = nullptr;  // null for a transform
    std::chrono::steady_clock::time_point deadline;
};

// Returns {"offsets": [{"partition": {...}, "offset": {...}}]}.
result<base::json::value> read(const target& of);

// The component must be STOPPED on all live nodes; these calls fence the tasks of the others. They
// return the `message` of the response. `request` has the form that read() returns.
result<std::string> alter(const target& of, const base::json::value& request);
result<std::string> reset(const target& of);
// Fails if another group of workers owns the component's state. alter() and reset() call it.
result<void> check_owner(const target& of);

}  // namespace weir::connect::offsets
