// follower_core: what a follower does with the leader's response for one partition, and when it
// asks again. Pure; one for each partition and leader epoch.
#pragma once

#include <algorithm>
#include <cstdint>

#include "broker/protocol/error_codes.hpp"

namespace weir::broker::replication {

enum class follower_step : std::uint8_t {
    append,      // then take the leader's high watermark and log start
    truncate,    // and take nothing else from this response (KAFKA-14704)
    reposition,  // ask the leader where its log begins and ends
    wait,
};

class follower_core {
  public:
    explicit follower_core(std::int64_t backoff_ms_max) : backoff_ms_max_(backoff_ms_max) {}

    follower_step on_response(error_code error, bool diverges, std::int64_t now_ms) {
        if (error == error_code::offset_out_of_range) return follower_step::reposition;
        if (error == error_code::none)
            return diverges ? follower_step::truncate : follower_step::append;
        on_failure(now_ms);
        return follower_step::wait;
    }
    void on_progress() { backoff_ms_ = 0; }
    // The first pauses are short: usually the leader is only milliseconds behind in its metadata.
    void on_failure(std::int64_t now_ms) {
        constexpr std::int64_t first_backoff_ms = 2;
        backoff_ms_ = std::max(first_backoff_ms, std::min(backoff_ms_ * 3 / 2, backoff_ms_max_));
        due_ms_ = now_ms + backoff_ms_;
    }
    // No Fetch is sent before this time.
    std::int64_t due_ms() const { return due_ms_; }

  private:
    std::int64_t backoff_ms_max_;
    std::int64_t backoff_ms_ = 0;
    std::int64_t due_ms_ = 0;
};

}  // namespace weir::broker::replication
