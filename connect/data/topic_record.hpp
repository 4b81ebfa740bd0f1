// topic_record: a record as a topic stores it, before any converter. Owns nothing.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

namespace weir::connect::data {

struct record_header {
    std::string_view key;
    std::optional<std::string_view> value;
};

struct topic_record {
    std::string_view topic;
    std::int32_t partition = 0;
    std::int64_t offset = 0;
    std::int64_t timestamp_ms = 0;  // below 0: none
    std::optional<std::string_view> key = {};
    std::optional<std::string_view> value = {};
    std::span<const record_header> headers = {};
};

}  // namespace weir::connect::data
