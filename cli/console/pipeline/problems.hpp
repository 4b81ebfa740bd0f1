// problems: what has failed or waits, since when, why, and what to do. Pure.
#pragma once

#include "cli/console/pipeline/reading.hpp"

namespace weir::cli::console {

// The most urgent comes first.
enum class problem_kind : std::uint8_t {
    node,
    group,
    registry,
    failed,
    unassigned,
    waiting,
    paused,
    stopped,
    none
};

// "running", or the kind of the task's problem.
std::string_view task_status_name(const connect::herder::task_view& task);

class problem_list {
  public:
    // Adds a problem without a component, unless the reason is empty.
    void add(problem_kind kind, std::string_view reason);
    // Returns the component's status. `unplaced_since_ms` is 0 if it is unknown.
    std::string_view add(const component_reading& component, std::int64_t unplaced_since_ms);
    json to_json() const;

  private:
    json& append(problem_kind kind, std::string_view reason);

    std::vector<json> problems_;
};

}  // namespace weir::cli::console
