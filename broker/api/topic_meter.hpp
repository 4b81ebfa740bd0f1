// topic_meter: the traffic of Produce and Fetch requests by topic. Owned by the shard that answers
// the requests; the metrics page adds up the shards. Only existing topics have an entry.
#pragma once

#include <cstdint>
#include <unordered_map>

#include "broker/protocol/ids.hpp"

namespace weir::broker::api {

// As in Kafka, a request counts once for each partition that it writes or reads.
struct topic_counts {
    std::uint64_t records_in = 0;
    std::uint64_t bytes_in = 0;
    std::uint64_t bytes_out = 0;
    std::uint64_t produces = 0;
    std::uint64_t failed_produces = 0;
    std::uint64_t fetches = 0;
    std::uint64_t failed_fetches = 0;
};

using topic_meter = std::unordered_map<topic_id, topic_counts>;

}  // namespace weir::broker::api
