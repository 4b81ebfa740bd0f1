// json_text: the strings of JSON: escapes written and resolved. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/json/escape.hpp"

namespace weir::connect::converters {

using base::json::plain_size;

// The escape of a byte that needs one: \" \\ \n ... or \u001F. Writes at most 6 characters.
std::size_t write_escape(unsigned char of, char* out);

// Resolves the escapes of what is between the quotes; `out` has room for raw.size(). Half of a
// surrogate pair alone becomes U+FFFD. Nothing when an escape is wrong.
std::optional<std::size_t> unescape_json(std::string_view raw, char* out);
// Whether its escapes are right.
bool is_escaped_json(std::string_view raw);
// Whether it can stand between quotes: right escapes, no quote and no control character.
bool is_string_content(std::string_view raw);

}  // namespace weir::connect::converters
