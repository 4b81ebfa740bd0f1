// postgres_time: dates, times and intervals as Postgres writes them (DateStyle ISO, IntervalStyle
// postgres), and as ISO 8601 as Java writes it. Days and years are of the proleptic Gregorian
// calendar, as Postgres's are. Pure; no allocation.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <string_view>

namespace weir::base {

// infinity and -infinity are the ends of the range, as in Postgres itself.
inline constexpr std::int64_t infinite = std::numeric_limits<std::int64_t>::max();
inline constexpr std::int64_t minus_infinite = std::numeric_limits<std::int64_t>::min();

// "infinity" and "-infinity" of any type; nothing for other texts.
std::optional<std::int64_t> infinity_of(std::string_view text);

// Days since 1970-01-01 of "2024-02-29", "0044-03-15 BC", "infinity".
std::optional<std::int64_t> parse_date(std::string_view text);
// Microseconds since midnight of "13:51:30.123456"; 24:00:00 is 86400 seconds.
std::optional<std::int64_t> parse_time(std::string_view text);
// The same with an offset, "13:51:30.123456+02": local time, and seconds east of Greenwich.
struct zoned_time {
    std::int64_t local_us = 0;
    std::int64_t offset_s = 0;
};
std::optional<zoned_time> parse_zoned_time(std::string_view text);
// Microseconds since 1970-01-01 of "2024-02-29 13:51:30.123456[+02][ BC]"; UTC where there is no
// offset.
std::optional<std::int64_t> parse_timestamp(std::string_view text);

// The same for any time that people write in ISO 8601 or RFC 3339: also with T, Z, +hhmm, a signed
// year, without seconds or without a time. A longer fraction is rounded. Days are not limited to
// those of a timestamp.
struct day_and_time {
    std::int64_t days = 0;
    std::int64_t local_us = 0;
    std::int64_t offset_s = 0;
};
std::optional<day_and_time> parse_iso_moment(std::string_view text);

struct interval {
    std::int64_t years = 0;
    std::int64_t months = 0;
    std::int64_t days = 0;
    std::int64_t us = 0;
};
// "1 year 2 mons -3 days 04:05:06.789"
std::optional<interval> parse_interval(std::string_view text);
// What write_iso_interval() writes.
std::optional<interval> parse_iso_interval(std::string_view text);
// Months have 365.25 / 12 days; nothing where it does not fit.
std::optional<std::int64_t> interval_us(const interval& of);

// They write to `out`, which has room for iso_size_max, and give the end.
inline constexpr std::size_t iso_size_max = 160;
char* write_iso_date(std::int64_t days, char* out);  // "2024-02-29"
// "13:51:30.123456": `digits` behind the point, or as many as are needed (-1).
char* write_iso_time(std::int64_t us, int digits, char* out);
char* write_iso_timestamp(std::int64_t us, int digits, char* out);  // "...T...", without a zone
char* write_iso_interval(const interval& of, char* out);            // "P1Y2M3DT4H5M6.789S"
char* write_interval(const interval& of, char* out);                // as parse_interval() reads it

}  // namespace weir::base
