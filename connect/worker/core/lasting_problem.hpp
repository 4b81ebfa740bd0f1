// lasting_problem: tracks since when a task has had a problem and decides when to log it. Pure.
//
// A short gap does not end a problem, so a task that fails after every restart has one problem.
#pragma once

#include <optional>
#include <string>

#include "connect/worker/core/supervision.hpp"

namespace weir::connect::worker::core {

class lasting_problem {
  public:
    enum class report : std::uint8_t { none, continues, ended };
    struct moment {
        time_ms steady_ms = 0;
        time_ms wall_ms = 0;
    };

    // Returns what to log. Call it about once a second.
    report observe(bool has_problem, moment now);

    // "REASON (for 1m05s, since 2026-01-02T03:04:05Z; BACKLOG)".
    std::string describe(const std::string& reason, moment now, std::string_view backlog) const;
    // Duration of the latest problem, such as "1m05s".
    std::string duration_text() const;

  private:
    bool is_open_ = false;
    moment since_;
    time_ms last_seen_ms_ = 0;
    std::optional<time_ms> reported_ms_;
};

struct problem_parts {
    std::string_view reason;
    time_ms since_ms = 0;  // wall clock
    std::string_view backlog = {};
};
// The inverse of describe(). Any other text is returned as the reason.
problem_parts split_problem(std::string_view text);

}  // namespace weir::connect::worker::core
