// first_gap: finds the first offset of a partition that compaction has removed. A consumer cannot
// see that, because transaction markers leave gaps too. Blocks the caller's thread.
#pragma once

#include "connect/kafka/consumer.hpp"

namespace weir::connect::kafka {

// At least `end` if no offset from `start` up to there is missing. If the built-in client does not
// support the settings, any offset may be missing, and the result is that of `start`.
client_result<std::int64_t> find_first_gap(client_options options, const assignment& start,
                                           std::int64_t end);

}  // namespace weir::connect::kafka
