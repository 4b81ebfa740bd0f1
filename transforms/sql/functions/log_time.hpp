// log_time: reads the times that syslog and web servers write, and gives them as ISO 8601 in UTC.
//
//   2026-03-01T10:00:00.5+01:00   2026/03/01 10:00:00   01/Mar/2026:10:00:00 +0100
//   Sun Mar 01 10:00:00.5 2026    Mar  1 10:00:00       Mar  1 2026 10:00:00
#pragma once

#include <optional>
#include <string_view>

#include "transforms/sql/values/json_value.hpp"
#include "transforms/sql/values/zone.hpp"

namespace weir::transforms::sql {

// What a line may leave out.
struct log_clock {
    std::optional<named_zone> zone = {};  // nothing: UTC
    // 0: the latest year in which the time is not in the future.
    std::int64_t year = 0;
};

// False: `in` has the error. A null name is UTC.
bool find_log_zone(call_context& in, const datum& name, log_clock& into);

// Removes a time from the front of the text. If there is none, the text is unchanged.
std::optional<json> take_log_time(call_context& in, const log_clock& clock, std::string_view& text);

}  // namespace weir::transforms::sql
