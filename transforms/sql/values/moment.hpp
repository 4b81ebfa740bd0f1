// moment: dates, times and intervals of Postgres: the Gregorian calendar in all years,
// microseconds, infinity; read from texts and written as texts. Clocks without a zone show UTC.
#pragma once

#include <cstdint>
#include <expected>
#include <limits>
#include <optional>
#include <string>
#include <string_view>

#include "base/time/calendar.hpp"
#include "transforms/sql/values/datum.hpp"

namespace weir::transforms::sql {

inline constexpr std::int64_t second_us = 1'000'000;
inline constexpr std::int64_t hour_us = 3600 * second_us;
inline constexpr std::int64_t day_us = 86'400 * second_us;
inline constexpr std::int64_t infinity = std::numeric_limits<std::int64_t>::max();
inline constexpr std::int64_t minus_infinity = std::numeric_limits<std::int64_t>::min();
// Days since 1970 of 4714-11-24 BC, where all types begin, and of the first date that is none.
// Timestamps end in the year 294247, 30 years before Postgres's.
inline constexpr std::int64_t first_day = -2440588;
inline constexpr std::int64_t end_of_days = 2145042906;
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

// To `digits` decimal places of a second. Halves are rounded away from zero.
__int128 rounded_time(__int128 time_us, std::int64_t digits);
__int128 rounded_moment(__int128 moment_us, std::int64_t digits);

// The caller checks that the day is in the range of its type.
struct moment_text {
    std::int64_t days = 0;      // or one of the infinities
    std::int64_t time_us = 0;   // 24:00 is possible
    std::int32_t offset_s = 0;  // east of UTC; 0 if the text has no zone

    __int128 local_us() const { return __int128{days} * day_us + time_us; }
    __int128 utc_us() const { return local_us() - __int128{offset_s} * second_us; }
};
enum class moment_error : std::uint8_t { syntax, range, zone };
// A date, with or without a time and a zone. "now" and "today" are relative to `now_us`.
std::expected<moment_text, moment_error> read_moment(std::string_view text, std::int64_t now_us);
// A time, with or without a date and a zone.
std::expected<moment_text, moment_error> read_time_of_day(std::string_view text,
                                                          std::int64_t now_us);

std::string text_of_date(std::int64_t days);
std::string text_of_time(std::int64_t time_us);
struct timestamp_style {
    char separator = ' ';  // between date and time
    std::string_view zone = {};
};
std::string_view text_of_timestamp(std::int64_t moment_us, timestamp_style style,
                                   connect::data::arena& memory);
std::string text_of_interval(const datum& of);

// A qualifier, as in INTERVAL '1 2' DAY TO HOUR, has one bit for each field. The grammar sets them.
inline constexpr std::int64_t all_interval_fields = 0x7fff;
// "1 year 2 days 03:04:05", "1-2", "P1DT2H", "@ 1 hour ago". Nothing if it is invalid or too long.
std::optional<datum> read_interval(std::string_view text,
                                   std::int64_t qualifier = all_interval_fields);

}  // namespace weir::transforms::sql
