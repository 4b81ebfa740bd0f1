// record_views: converts between the records of Kafka clients and those of transforms. The results
// view their arguments and `memory`. Pure.
#pragma once

#include "connect/data/arena.hpp"
#include "connect/data/topic_record.hpp"
#include "connect/kafka/consumer.hpp"
#include "connect/kafka/producer.hpp"

namespace weir::connect::kafka {

inline std::optional<std::string_view> optional_text(const std::optional<base::bytes_view>& of) {
    return of ? std::optional(base::as_text(*of)) : std::nullopt;
}
inline std::optional<base::bytes_view> optional_bytes(const std::optional<std::string_view>& of) {
    return of ? std::optional(base::as_bytes(*of)) : std::nullopt;
}

inline std::span<const data::record_header> record_headers(std::span<const header> of,
                                                           data::arena& memory) {
    if (of.empty()) return {};
    const auto out = memory.take_array<data::record_header>(of.size());
    for (std::size_t index = 0; index < of.size(); ++index)
        out[index] = {of[index].key, optional_text(of[index].value)};
    return out;
}

inline data::topic_record topic_record_of(const message& from, data::arena& memory) {
    std::vector<header> storage;
    return {.topic = from.topic,
            .partition = from.partition,
            .offset = from.offset,
            .timestamp_ms = from.timestamp_ms,
            .key = optional_text(from.key),
            .value = optional_text(from.value),
            .headers = record_headers(from.headers(storage), memory)};
}

// The key decides its partition.
inline record record_to_send(const data::topic_record& from, data::arena& memory) {
    record out{
        .topic = from.topic, .key = optional_bytes(from.key), .value = optional_bytes(from.value)};
    if (from.timestamp_ms >= 0) out.timestamp_ms = from.timestamp_ms;
    if (from.headers.empty()) return out;
    const auto headers = memory.take_array<header>(from.headers.size());
    for (std::size_t index = 0; index < headers.size(); ++index)
        headers[index] = {from.headers[index].key, optional_bytes(from.headers[index].value)};
    out.headers = headers;
    return out;
}

}  // namespace weir::connect::kafka
