// admission: admits demands while the limits have room for them. A demand is not visible in the
// measured use at once, so it is counted until its ticket is dropped. Thread safe.
#pragma once

#include <expected>
#include <functional>
#include <memory>
#include <vector>

#include "connect/limits/process_limits.hpp"

namespace weir::connect::limits {

struct refusal {
    std::string reason;
    // It would fit without the demands that hold tickets, so it may fit in a moment.
    bool is_brief = false;
};

// Drop it when the resources have been taken. It may outlive its admission.
using ticket = std::shared_ptr<void>;

class admission {
  public:
    using limit_reader = std::function<std::vector<limit>()>;
    explicit admission(limit_reader read = read_limits);

    // `now_ms` is from a monotonic clock.
    std::expected<ticket, refusal> admit(const demand& wanted, priority rank, std::int64_t now_ms);

  private:
    struct state;
    std::shared_ptr<state> state_;
};

}  // namespace weir::connect::limits
