// stream_order: which partition of a stream is taken next. Pure.
//
// Partitions take turns. One that is far ahead in event time waits while a slower one has a
// backlog, because its windows could not close and would only inflate the state.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

namespace weir::connect::worker::core {

struct stream_progress {
    bool has_records = false;  // in memory
    bool has_unfetched = false;
    bool may_take = true;
    bool is_timed = false;
    std::int64_t time_us = INT64_MIN;
    std::int64_t active_at_ms = 0;  // when it last had records in memory, or no backlog

    // A partition whose broker does not deliver its backlog stops holding up the others.
    bool expects_records(std::int64_t now_ms) const;
};

// The first partition after `last` that may be taken.
std::optional<std::size_t> next_stream(std::span<const stream_progress> partitions,
                                       std::size_t last, std::int64_t now_ms);

}  // namespace weir::connect::worker::core
