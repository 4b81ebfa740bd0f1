#include "transforms/views/input/watermark.hpp"

#include <algorithm>

namespace weir::transforms::views {

using connect::data::no_time;

watermark_bound active_watermark(const std::deque<partition_state>& partitions,
                                 const watermark_rules& rules) {
    const partition_state* holder = nullptr;
    for (const auto& each : partitions) {
        const bool counts = rules.is_replaying
                                ? each.is_behind()
                                : rules.idle_us == 0 || each.silent_us < rules.idle_us;
        if (each.is_timed && counts && (holder == nullptr || each.time_us < holder->time_us))
            holder = &each;
    }
    if (holder == nullptr || holder->time_us == no_time) return {no_time, holder};
    return {std::min(holder->time_us, rules.now_us) - rules.grace_us, holder};
}

std::int64_t idle_watermark(const std::deque<partition_state>& partitions,
                            const watermark_rules& rules,
                            const std::function<std::int64_t(std::int64_t)>& closing_time) {
    // Each move is a transaction, so the silence counts in steps.
    constexpr std::int64_t step_us = 500'000;
    auto largest_us = no_time;
    auto silent_us = INT64_MAX;
    for (const auto& each : partitions) {
        if (!each.is_timed) continue;
        largest_us = std::max(largest_us, each.time_us);
        silent_us = std::min(silent_us, each.silent_us);
    }
    if (largest_us == no_time) return no_time;
    const auto time_us =
        std::min(largest_us + silent_us / step_us * step_us, rules.now_us / step_us * step_us);
    return std::min(time_us - rules.grace_us, closing_time(largest_us));
}

}  // namespace weir::transforms::views
