// percent: decodes the %XX escapes of URLs. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace weir::base {

// In a query, + stands for a space.
enum class url_part : std::uint8_t { path, query };

// Keeps a % that two hexadecimal digits do not follow, and then returns false.
bool append_percent_decoded(std::string& out, std::string_view text, url_part part);

}  // namespace weir::base
