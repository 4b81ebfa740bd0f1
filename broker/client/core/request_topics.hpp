// Fills the topic lists of requests, which group their partitions by topic.
#pragma once

#include "broker/client/core/client_types.hpp"

namespace weir::broker::client {

// Consecutive entries of one topic share one element. `name` is the member that names the topic.
template <class Topics, class Name>
auto& topic_in(Topics& topics, Name name, const std::string& wanted) {
    if (topics.empty() || topics.back().*name != wanted) topics.emplace_back().*name = wanted;
    return topics.back();
}

// For OffsetCommit and TxnOffsetCommit.
template <class Topic>
void add_committed(const std::vector<group_offsets::entry>& entries, std::vector<Topic>& topics) {
    for (const auto& each : entries) {
        auto& partition = topic_in(topics, &Topic::name, each.topic).partitions.emplace_back();
        partition.partition_index = partition_index(each.partition);
        partition.committed_offset = offset(each.offset);
        partition.committed_metadata = each.metadata;
    }
}

}  // namespace weir::broker::client
