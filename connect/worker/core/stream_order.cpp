#include "connect/worker/core/stream_order.hpp"

#include <algorithm>

namespace weir::connect::worker::core {
namespace {

constexpr std::int64_t lead_us_max = 10'000'000;
constexpr std::int64_t delivery_ms_max = 3000;

}  // namespace

bool stream_progress::expects_records(std::int64_t now_ms) const {
    return may_take && (has_records || (has_unfetched && now_ms - active_at_ms < delivery_ms_max));
}

std::optional<std::size_t> next_stream(std::span<const stream_progress> partitions,
                                       std::size_t last, std::int64_t now_ms) {
    auto slowest_us = INT64_MAX - lead_us_max;
    for (const auto& each : partitions) {
        if (each.is_timed && each.expects_records(now_ms))
            slowest_us = std::min(slowest_us, each.time_us);
    }
    for (std::size_t step = 1; step <= partitions.size(); ++step) {
        const auto index = (last + step) % partitions.size();
        const auto& each = partitions[index];
        const bool is_ahead = each.is_timed && each.time_us > slowest_us + lead_us_max;
        if (each.has_records && each.may_take && !is_ahead) return index;
    }
    return std::nullopt;
}

}  // namespace weir::connect::worker::core
