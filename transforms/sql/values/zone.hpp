// zone: time zones as Postgres names them: abbreviations, names of the system's database, POSIX
// rules and offsets.
#pragma once

#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <string_view>

#include "base/time/time_zone.hpp"

namespace weir::transforms::sql {

// Offsets are seconds east of UTC. Times are seconds since 1970.
struct named_zone {
    // Applies without `rules`, and before `rules_from_s`.
    std::int32_t offset_s = 0;
    std::shared_ptr<const base::time_zone> rules = {};
    std::int64_t rules_from_s = std::numeric_limits<std::int64_t>::min();

    std::int32_t offset_at(std::int64_t utc_s) const;
    std::int32_t offset_of_local(std::int64_t local_s) const;
};

// "CEST", "Europe/Berlin", "UTC+3", "+03:00". As in POSIX, the last two are west of UTC.
std::optional<named_zone> zone_named(std::string_view name);

// An offset of ISO 8601 without its sign: "2", "0230", "02:30", "02:30:15".
std::optional<std::int32_t> read_offset(std::string_view digits);

}  // namespace weir::transforms::sql
