// record_limits: checks a record against its topic's limits, so that the broker does not reject a
// whole batch because of it. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "connect/kafka/producer.hpp"

namespace weir::connect::worker {

struct record_limits {
    std::size_t bytes_max = SIZE_MAX;  // with all that it takes in a batch of its own
    bool needs_key = false;
    // Of its time, before and after now.
    std::int64_t behind_ms_max = INT64_MAX;
    std::int64_t ahead_ms_max = INT64_MAX;
};

inline bool is_time_allowed(const kafka::record& what, const record_limits& limits,
                            std::int64_t now_ms) {
    const auto ahead_ms = what.timestamp_ms.value_or(now_ms) - now_ms;
    return ahead_ms <= limits.ahead_ms_max && -ahead_ms <= limits.behind_ms_max;
}
std::string time_refusal_of(const kafka::record& what, std::int64_t now_ms);

// Why a broker would reject the record; empty if it would not.
std::string refusal_of(const kafka::record& what, const record_limits& limits, std::int64_t now_ms);

}  // namespace weir::connect::worker
