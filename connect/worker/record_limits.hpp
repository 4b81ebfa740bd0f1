// record_limits: what a broker takes of the records of a topic, so that one that it would refuse is
// a bad record and takes no other with it. Pure.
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

// Why a broker would reject the record; empty if it would not.
std::string refusal_of(const kafka::record& what, const record_limits& limits, std::int64_t now_ms);

}  // namespace weir::connect::worker
