// lost_input: what a reader has missed when it must continue at the beginning of a partition. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "connect/worker/core/sink_progress.hpp"

namespace weir::connect::worker::core {

struct lost_input {
    std::uint64_t count = 0;  // offsets that were deleted after the reader had begun
    std::string text;
};

// `wanted` is -1 if the group has no offset. `begin` is the partition's first offset, if it is
// known. Returns nothing if there is no sign of a loss.
std::optional<lost_input> describe_reset(const partition_name& partition, std::int64_t wanted,
                                         std::optional<std::int64_t> begin);

}  // namespace weir::connect::worker::core
