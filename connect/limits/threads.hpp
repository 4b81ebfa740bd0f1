// threads: starts the threads that tasks and requests need while the node runs.
#pragma once

#include <expected>
#include <functional>
#include <string>
#include <thread>

namespace weir::connect::limits {

// The error names the limit. An exception that leaves `body` ends the process.
std::expected<std::jthread, std::string> try_start_thread(std::function<void()> body);

// For a thread without which a task cannot run. Throws that error, which fails the task.
std::jthread start_thread(std::function<void()> body);

}  // namespace weir::connect::limits
