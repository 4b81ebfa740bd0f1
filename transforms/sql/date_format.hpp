// date_format: the templates of to_char, to_timestamp and to_date: YYYY-MM-DD HH24:MI:SS.US. Pure.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "transforms/sql/moment.hpp"

namespace weir::transforms::sql {

enum class date_part : std::uint8_t {
    text,
    year,      // size: digits from the end; 5: Y,YYY
    iso_year,  // the same
    month_name,
    month_short,
    month,
    month_roman,
    day_name,
    day_short,
    day_of_year,
    iso_day_of_year,
    day,
    weekday,
    iso_weekday,
    week_of_month,
    week,
    iso_week,
    century,
    julian,
    quarter,
    hour_24,
    hour_12,
    minute,
    second,
    seconds_of_day,
    fraction,     // size: digits
    half_of_day,  // AM, PM; is_dotted: A.M.
    era,          // BC, AD
    zone_name,
    zone_hours,
    zone_minutes,
    zone_offset
};

enum class letters : std::uint8_t { upper, first_upper, lower };

struct format_node {
    date_part part = date_part::text;
    int size = 0;
    letters as = letters::upper;
    bool is_dotted = false;
    bool is_filled = true;    // not FM
    bool has_ending = false;  // th, TH
    bool ending_is_lower = false;
    std::string text;
};

std::vector<format_node> read_date_format(std::string_view text);

// In UTC.
std::string_view format_moment(const std::vector<format_node>& by, std::int64_t moment_us,
                               connect::data::arena& memory);

// The moment in microseconds, UTC where the text has no zone. The error is a sentence.
std::expected<std::int64_t, std::string> read_formatted(const std::vector<format_node>& by,
                                                        std::string_view text);

}  // namespace weir::transforms::sql
