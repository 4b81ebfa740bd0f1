// date_format: the templates of to_char, to_timestamp and to_date: YYYY-MM-DD HH24:MI:SS.US. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/text/ascii.hpp"
#include "transforms/sql/values/moment.hpp"

namespace weir::transforms::sql {

// The reader depends on the order of the groups.
enum class date_part : std::uint8_t {
    // One character each.
    text,
    separator,
    // The parts of a calendar date.
    year,  // size: digits from the end; 5: Y,YYY
    month_name,
    month_short,
    month,
    month_roman,
    day_of_year,
    day,
    weekday,
    week_of_month,
    week,
    // The parts of an ISO week date.
    iso_year,
    iso_day_of_year,
    iso_week,
    iso_weekday,
    // The others.
    day_name,
    day_short,
    century,
    julian,
    quarter,
    hour_24,
    hour_12,
    minute,
    second,
    seconds_of_day,
    milliseconds,
    fraction,     // size: digits
    half_of_day,  // AM, PM; is_dotted: A.M.
    era,          // BC, AD
    zone_name,
    zone_hours,
    zone_minutes,
    zone_offset,
    exact  // FX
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
    bool is_number = false;
    bool is_translated = false;  // TM
    std::string text;            // as the template has it

    bool starts_with_digit() const {
        return is_number || (part == date_part::text && base::is_digit(text[0]));
    }
};

inline constexpr std::array<std::string_view, 12> roman_months = {
    "I", "II", "III", "IV", "V", "VI", "VII", "VIII", "IX", "X", "XI", "XII"};

// Punctuation or white space.
inline bool is_date_separator(char letter) {
    return (letter >= ' ' && letter <= '~' && !base::is_alphanumeric(letter)) ||
           (letter >= '\t' && letter <= '\r');
}

// A template can come from a record. This bounds its nodes and the text that it yields.
inline constexpr std::size_t template_bytes_max = 1 << 20;

// Removes literal text from the front of a template and returns it: one character, or all that
// stands in double quotes.
std::string take_template_literal(std::string_view& text);

std::vector<format_node> read_date_format(std::string_view text);

// In UTC.
std::string_view format_moment(const std::vector<format_node>& by, std::int64_t moment_us,
                               bool has_zone, connect::data::arena& memory);
// Nothing if the template has a part that only a date has, such as the name of a month.
std::optional<std::string_view> format_interval(const std::vector<format_node>& by, const datum& of,
                                                connect::data::arena& memory);

// "st", "nd", "rd" or "th".
std::string_view ordinal_ending(std::string_view digits);

struct formatted_moment {
    moment_text moment;
    int fraction_digits = 6;  // to which a timestamp is rounded
};
// The error is a sentence.
std::expected<formatted_moment, std::string> read_formatted(const std::vector<format_node>& by,
                                                            std::string_view text);

}  // namespace weir::transforms::sql
