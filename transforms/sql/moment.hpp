// moment: dates, times and intervals of Postgres: the Gregorian calendar in all years,
// microseconds, infinity; read from texts and written as texts. Clocks without a zone show UTC.
#pragma once

#include <cstdint>
#include <expected>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/time/calendar.hpp"
#include "base/time/time_zone.hpp"
#include "transforms/sql/datum.hpp"

namespace weir::transforms::sql {

inline constexpr std::int64_t second_us = 1'000'000;
inline constexpr std::int64_t day_us = 86'400 * second_us;
inline constexpr std::int64_t infinity = std::numeric_limits<std::int64_t>::max();
inline constexpr std::int64_t minus_infinity = std::numeric_limits<std::int64_t>::min();
// Days since 1970 of 4714-11-24 BC, where all types begin, and of the first date that is none.
// Timestamps end in the year 294247, 30 years before Postgres's.
inline constexpr std::int64_t first_day = -2440588;
inline constexpr std::int64_t end_of_days = 2145042541;
inline constexpr std::int64_t end_of_timestamps = infinity;

inline bool is_endless(std::int64_t of) {
    return of == infinity || of == minus_infinity;
}

// In microseconds, with 30 days to a month. Intervals are compared by it.
inline __int128 interval_length(const datum& of) {
    return (__int128{of.months} * 30 + of.days) * day_us + of.integer;
}

struct iso_week {
    std::int64_t year = 0;
    std::int64_t week = 0;
};
iso_week iso_week_of(std::int64_t days);

// A moment taken apart: the day, and microseconds within it.
struct day_and_time {
    std::int64_t days = 0;
    std::int64_t time_us = 0;
};
day_and_time split_moment(std::int64_t moment_us);

struct moment_text {
    std::int64_t days = 0;     // or one of the infinities
    std::int64_t time_us = 0;  // 24:00 is possible
    bool has_date = false;
    bool has_time = false;
    std::optional<std::int32_t> offset = {};  // of the zone that is written, seconds
    std::shared_ptr<const base::time_zone> zone = {};
};
// Dates as YYYY-MM-DD and the like, with month names, BC; times, zones; infinity, epoch, and
// relative to `now_us`: now, today. The error is Postgres's, without the value.
enum class moment_error : std::uint8_t { syntax, range, zone };
std::expected<moment_text, moment_error> read_moment(std::string_view text, std::int64_t now_us);

std::string text_of_date(std::int64_t days);
std::string text_of_time(std::int64_t time_us);
struct timestamp_style {
    char separator = ' ';  // between date and time
    std::string_view zone = {};
};
std::string_view text_of_timestamp(std::int64_t moment_us, timestamp_style style,
                                   connect::data::arena& memory);
std::string text_of_interval(const datum& of);
// "1 year 2 days 03:04:05", "P1DT2H", "@ 1 hour ago"; nothing for what is none.
std::optional<datum> read_interval(std::string_view text);

// By a name of the database, or an offset as "+02:00" (east of UTC, as ISO 8601 has it).
std::shared_ptr<const base::time_zone> zone_named(std::string_view name);
// Of a text that is an offset: seconds east.
std::optional<std::int32_t> read_offset(std::string_view text);

}  // namespace weir::transforms::sql
