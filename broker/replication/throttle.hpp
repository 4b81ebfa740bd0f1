// throttle: limits the rate at which replicas that are not in sync copy records (KIP-73). One for
// each direction is shared by the shards of a node; thread safe.
#pragma once

#include <atomic>
#include <limits>
#include <string_view>

#include "broker/io/shard.hpp"
#include "broker/protocol/ids.hpp"

namespace weir::broker::replication {

class throttle {
  public:
    void set_rate(std::int64_t bytes_per_second);
    // Nothing throttled may be sent before this time.
    io::time_point free_at() const;
    void record(std::uint64_t bytes, io::time_point now);

  private:
    std::atomic<std::int64_t> rate_ = std::numeric_limits<std::int64_t>::max();
    std::atomic<io::duration::rep> free_at_ = 0;
};

struct throttles {
    throttle leader;
    throttle follower;
};

// Whether a list such as "0:1,3:2" (partition:broker) or "*" names this replica.
bool lists_replica(std::string_view list, partition_index index, node_id broker);

}  // namespace weir::broker::replication
