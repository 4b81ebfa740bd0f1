// bounded_json: parses JSON from files and topics, within limits. Pure.
#pragma once

#include <string_view>

#include "base/json/value.hpp"

namespace weir::connect::stores {

struct json_bounds {
    std::size_t bytes_max = 0;
    std::size_t depth_max = 0;
};

// Null if the text is not JSON or exceeds the limits.
inline base::json::value parse_json(std::string_view text, const json_bounds& bounds) {
    if (text.size() > bounds.bytes_max) return {};
    return base::json::value::parse(text, bounds.depth_max).value_or(base::json::value());
}

}  // namespace weir::connect::stores
