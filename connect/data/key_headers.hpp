// key_headers: the headers that describe the key which a result of stateless SQL has inherited.
// FORMAT.md specifies them. Pure.
#pragma once

#include <string_view>

namespace weir::connect::data {

inline constexpr std::string_view key_types_header = "__weir.key_types";
inline constexpr std::string_view computed_key_header = "__weir.computed";

constexpr bool is_key_header(std::string_view name) {
    return name == key_types_header || name == computed_key_header;
}

}  // namespace weir::connect::data
