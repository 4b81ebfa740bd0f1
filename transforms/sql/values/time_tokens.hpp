// time_tokens: splits the text of a date, time or interval at the places where Postgres does, and
// knows the words that can occur in it. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <expected>
#include <optional>
#include <span>
#include <string_view>

#include "transforms/sql/values/characters.hpp"
#include "transforms/sql/values/moment.hpp"

namespace weir::transforms::sql {

struct time_token {
    enum class shape : std::uint8_t {
        number,    // 12, 12.5, .5
        clock,     // 04:05:06.7
        compound,  // 2026-01-31, Jan-31-26, 1-2, Europe/Berlin, UTC+3
        word
    };
    shape is = shape::number;
    char sign = '\0';  // + or -; not a part of `text`
    std::string_view text;
};

using time_token_buffer = std::array<time_token, 25>;
// Empty if the text cannot be a date, time or interval.
std::span<const time_token> split_time_text(std::string_view text, time_token_buffer& into);

inline constexpr std::array<std::string_view, 12> month_names = {
    "January", "February", "March",     "April",   "May",      "June",
    "July",    "August",   "September", "October", "November", "December"};
inline constexpr std::array<std::string_view, 7> day_names = {
    "Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday"};

// From 1; 0 if the word is neither the name of a month nor an abbreviation of one.
int month_named(std::string_view word);
bool is_day_name(std::string_view word);

// The units of intervals and of date_trunc, followed by the fields that only extract has.
enum class time_field : std::uint8_t {
    microseconds,
    milliseconds,
    second,
    minute,
    hour,
    day,
    week,
    month,
    quarter,
    year,
    decade,
    century,
    millennium,
    epoch,
    dow,
    isodow,
    doy,
    isoyear,
    julian,
    timezone,
    timezone_hour,
    timezone_minute,
    none
};
time_field time_field_named(std::string_view word);
// Of an interval's qualifier: hour for DAY TO HOUR.
time_field smallest_field(std::int64_t qualifier);

// "h:m" and "h:m:s.f"; "m:s.f" has no hours. The first part is not limited.
struct clock_parts {
    std::int64_t hours = 0;
    std::int64_t minutes = 0;
    std::int64_t seconds = 0;
    std::int64_t fraction_us = 0;

    __int128 total_us() const {
        return ((__int128{hours} * 60 + minutes) * 60 + seconds) * second_us + fraction_us;
    }
};
std::expected<clock_parts, moment_error> read_clock(std::string_view text,
                                                    bool prefers_minutes = false);

// The digits behind a decimal point.
double value_of_fraction(std::string_view digits);
std::int64_t microseconds_of_fraction(std::string_view digits);

}  // namespace weir::transforms::sql
