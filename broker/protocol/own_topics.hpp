// The names of the topics in which Weir keeps its own state. Pure.
#pragma once

#include <string_view>

#include "broker/protocol/ids.hpp"

namespace weir::broker {

// Whether this partition would have the directory of the metadata log. Earlier releases could
// create such a topic; the partition is never opened.
constexpr bool is_metadata_log(std::string_view topic, partition_index index) {
    return topic == "__cluster_metadata" && index.value() == 0;
}

// Whether the directory of a partition would have the name of one of the node's own files.
constexpr bool is_reserved_name(std::string_view topic) {
    return is_metadata_log(topic, partition_index(0)) || topic == "commit-journal";
}

// The topics of the coordinators, which only brokers write.
constexpr bool is_internal_topic(std::string_view topic) {
    return topic == "__consumer_offsets" || topic == "__transaction_state";
}

// The configurations of a group's connectors, with their secrets.
constexpr bool is_connector_config_topic(std::string_view topic) {
    return topic == "__weir-configs" || topic.starts_with("__weir-configs.");
}

// The compacted topics of a worker. It is an ordinary client, so only their names identify them.
constexpr bool is_worker_topic(std::string_view topic) {
    return is_connector_config_topic(topic) || topic == "__weir-status" ||
           topic.starts_with("__weir-status.") || topic == "__weir-owners" ||
           topic == "__weir-history" || topic == "connect-offsets" || topic == "weir-cuts" ||
           topic.starts_with("weir-state.") || topic == "_schemas";
}

// The least max.message.bytes of a coordinator's topic, which is Kafka's default.
inline constexpr std::int32_t internal_message_bytes_min = 1'048'588;

}  // namespace weir::broker
