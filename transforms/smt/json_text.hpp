// json_text: what a JSON text says, as values: objects are maps, whole numbers int64, others
// float64. For transforms that look into a text and leave it as it is. Pure; any bytes, bounded
// depth.
#pragma once

#include <optional>
#include <string_view>

#include "connect/data/arena.hpp"
#include "connect/data/value.hpp"

namespace weir::transforms::smt {

// For integers beyond 64 bits and numbers beyond the range of a double.
enum class large_numbers : std::uint8_t { approximate, refuse };

// Nothing for what is no object or array, or has a fault. Views `text` and `memory`.
std::optional<connect::data::value> read_json_text(
    std::string_view text, connect::data::arena& memory,
    large_numbers large = large_numbers::approximate);

}  // namespace weir::transforms::smt
