// watermark: how far event time has come, from the times of the partitions. docs/VIEWS.md has the
// rules. The caller never lets it go back. Pure.
#pragma once

#include "transforms/views/input/read_progress.hpp"

namespace weir::transforms::views {

// An event further ahead of the clock does not move the time of its partition.
inline constexpr std::int64_t future_us_max = 60'000'000;

struct watermark_rules {
    std::int64_t now_us = 0;
    std::int64_t grace_us = 0;
    std::int64_t idle_us = 0;   // 0: no partition counts as idle
    bool is_replaying = false;  // only the partitions that are behind count
};

struct watermark_bound {
    std::int64_t time_us = connect::data::no_time;
    const partition_state* holder = nullptr;
};

// Without a holder, all partitions are idle, or none has event times.
watermark_bound active_watermark(const std::deque<partition_state>& partitions,
                                 const watermark_rules& rules);
// When all are idle. `closing_time` is the watermark that closes the windows of a time.
std::int64_t idle_watermark(const std::deque<partition_state>& partitions,
                            const watermark_rules& rules,
                            const std::function<std::int64_t(std::int64_t)>& closing_time);

}  // namespace weir::transforms::views
