// input_problem: says why a reader of cuts does not advance. Pure; times are steady.
#pragma once

#include "connect/worker/core/cut_reader.hpp"

namespace weir::connect::worker {

class input_problem {
  public:
    // An error that the client retries.
    void note_error(std::string text, std::int64_t now_ms);
    // A recent error, or a long wait for a transform; empty if there is neither. Call it regularly.
    std::string text(const core::cut_reader& cuts, std::int64_t now_ms);

  private:
    std::string error_;
    std::int64_t error_at_ms_ = 0;
    std::optional<std::int64_t> moment_;  // when the wait began
    std::optional<std::int64_t> waits_since_ms_;
};

}  // namespace weir::connect::worker
