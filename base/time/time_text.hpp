// time_text: writes times in UTC, as ISO 8601 or with a strftime format. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace weir::base {

// "2026-01-31"
void append_iso_date(std::string& out, std::int64_t days);
// "23:59:59.999"
void append_iso_time(std::string& out, std::int64_t since_midnight_ms);
// "2026-01-31T23:59:59.999Z"
void append_iso_timestamp(std::string& out, std::int64_t timestamp_ms);

// Supports %Y %y %m %d %j %F %H %M %S and %%.
void append_strftime(std::string& out, std::string_view format, std::int64_t timestamp_ms);
// The smallest unit in the format, at most a day; 0 if the format is not supported.
std::int64_t strftime_unit_ms(std::string_view format);

}  // namespace weir::base
