// avro_name: Debezium's ways to turn any text into a name that Avro accepts. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace weir::base {

// The values of schema.name.adjustment.mode and field.name.adjustment.mode.
enum class name_adjustment : std::uint8_t { none, avro, avro_unicode };
name_adjustment name_adjustment_of(std::string_view word);

std::string adjusted_name(std::string_view name, name_adjustment mode);

// Removes the first character, or the first byte if it is not UTF-8.
std::uint32_t take_code_point(std::string_view& text);
// Appends a UTF-16 unit as "_u002d".
void append_escaped_unit(std::uint32_t unit, std::string& out);

}  // namespace weir::base
