// missing_inputs: logs and reports the entries of a sink's `from` that match no topic. Belongs to
// the thread of its run.
#pragma once

#include "connect/worker/task/task_setup.hpp"

namespace weir::connect::worker {

class missing_inputs {
  public:
    explicit missing_inputs(const task_setup& setup);

    // The task's problem, or an empty text. Does not block.
    std::string check();

  private:
    const task_setup& setup_;
    std::vector<std::string> missing_;
    std::optional<std::int64_t> since_ms_;
};

}  // namespace weir::connect::worker
