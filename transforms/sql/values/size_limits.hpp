// size_limits: the largest text, bytea and array that an expression may produce. A function checks
// the size of its result before it allocates the memory. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "transforms/sql/values/function.hpp"

namespace weir::transforms::sql {

inline constexpr std::size_t text_bytes_max = std::size_t{256} << 20;
inline constexpr std::size_t array_items_max = 10'000'000;

inline bool check_text_size(call_context& in, std::size_t bytes) {
    return bytes <= text_bytes_max ||
           in.fail("requested length too large: a value has at most 256 MiB");
}

inline bool check_array_size(call_context& in, std::size_t items) {
    return items <= array_items_max || in.fail("array size exceeds the maximum allowed (10000000)");
}

inline bool append_within_limit(call_context& in, std::string_view text, std::string& to) {
    if (!check_text_size(in, to.size() + text.size())) return false;
    to += text;
    return true;
}

}  // namespace weir::transforms::sql
