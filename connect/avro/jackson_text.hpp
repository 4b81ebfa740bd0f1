// jackson_text: JSON as Java's Jackson library writes it. A schema's GUID depends on every byte of
// its text, including the spelling of numbers and escapes. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "base/json/value.hpp"

namespace weir::connect::avro {

enum class member_order : std::uint8_t { original, sorted };

void append_jackson_text(std::string& out, const base::json::value& value, member_order order);

// The members of an object.
std::vector<const base::json::member*> ordered_members(const base::json::value& object,
                                                       member_order order);

// Appends a comma, unless an array or an object has just begun.
void append_separator(std::string& out);
// Appends the separator, the quoted name and a colon.
void append_member_name(std::string& out, std::string_view name);

}  // namespace weir::connect::avro
