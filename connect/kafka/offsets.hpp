// offsets: where a partition begins and ends, and what a group has committed.
// Called on the thread of the client it is given.
#pragma once

#include "connect/kafka/consumer.hpp"

namespace weir::connect::kafka {

// The first offset and the one after the last, of a partition.
struct offset_range {
    std::int64_t begin = 0;
    std::int64_t end = 0;  // with isolation.level=read_committed: the last stable offset
};
client_result<offset_range> offset_range_of(consumer& with, const std::string& topic,
                                            std::int32_t partition, milliseconds timeout);

// For each partition the first offset whose record is of that time (in `offset`, milliseconds) or
// later; below 0: there is none.
client_result<std::vector<assignment>> offsets_at_times(consumer& with,
                                                        std::vector<assignment> times,
                                                        milliseconds timeout);

// Empty until a broker has responded.
std::string cluster_id_of(consumer& with, milliseconds timeout);

// What the consumer's group has committed of the partitions of `of`.
client_result<std::vector<group_offset>> committed_offsets(consumer& with,
                                                           std::vector<group_offset> of,
                                                           milliseconds timeout);

}  // namespace weir::connect::kafka
