// commit_pace: when a sink with weir_sink_wish.commit_ms may commit. Pure.
#pragma once

#include <algorithm>

#include "connect/worker/core/cut_aligner.hpp"

namespace weir::connect::worker::core {

class commit_pace {
  public:
    commit_pace() = default;
    commit_pace(std::int64_t every_ms, std::int64_t now_ms)
        : every_ms_(every_ms), committed_at_ms_(every_ms > 0 ? now_ms : 0) {}

    bool delays() const { return every_ms_ > 0; }
    bool has_elapsed(std::int64_t now_ms, std::int64_t wait_ms_min = 0) const {
        return now_ms - committed_at_ms_ >= std::max(every_ms_, wait_ms_min);
    }
    // The task has just started, or the last load has ended since its commit.
    bool is_urgent() const { return !is_loading_ && (is_starting_ || has_loaded_); }

    void note_step(const topic_list& loading) {
        is_loading_ = !loading.empty();
        has_loaded_ |= is_loading_;
    }
    // `has_caught_up`: the commit covers the records that waited at the start, and at least one.
    void note_commit(std::int64_t now_ms, bool has_caught_up) {
        committed_at_ms_ = now_ms;
        is_starting_ &= !has_caught_up;
        has_loaded_ = is_loading_;
    }

  private:
    std::int64_t every_ms_ = 0;
    std::int64_t committed_at_ms_ = 0;
    bool is_starting_ = true;
    bool is_loading_ = false;
    bool has_loaded_ = false;
};

}  // namespace weir::connect::worker::core
