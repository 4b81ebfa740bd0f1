#include "base/time/time_text.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/time/calendar.hpp"

namespace weir::base {
namespace {

constexpr std::int64_t second_ms = 1000;
constexpr std::int64_t minute_ms = 60 * second_ms;
constexpr std::int64_t hour_ms = 60 * minute_ms;

void append_field(std::string& out, char letter, std::int64_t timestamp_ms) {
    const auto days = floor_divide(timestamp_ms, day_ms);
    const auto time_ms = floor_modulo(timestamp_ms, day_ms);
    const auto date = date_of_days(days);
    switch (letter) {
        case 'Y':
            return append_number(out, date.year, 4);
        case 'y':
            return append_number(out, floor_modulo(date.year, 100), 2);
        case 'm':
            return append_number(out, date.month, 2);
        case 'd':
            return append_number(out, date.day, 2);
        case 'j':
            return append_number(out, days - days_of_date(date.year, 1, 0), 3);
        case 'F':
            return append_iso_date(out, days);
        case 'H':
            return append_number(out, time_ms / hour_ms, 2);
        case 'M':
            return append_number(out, time_ms / minute_ms % 60, 2);
        case 'S':
            return append_number(out, time_ms / second_ms % 60, 2);
        default:
            out += letter;
    }
}

std::int64_t field_unit_ms(char letter) {
    if (letter == 'H') return hour_ms;
    if (letter == 'M') return minute_ms;
    if (letter == 'S') return second_ms;
    return std::string_view("YymdjF%").contains(letter) ? day_ms : 0;
}

}  // namespace

void append_iso_date(std::string& out, std::int64_t days) {
    const auto date = date_of_days(days);
    append_number(out, date.year, 4);
    append_number(out += '-', date.month, 2);
    append_number(out += '-', date.day, 2);
}

void append_iso_time(std::string& out, std::int64_t since_midnight_ms) {
    append_number(out, since_midnight_ms / hour_ms, 2);
    append_number(out += ':', since_midnight_ms / minute_ms % 60, 2);
    append_number(out += ':', since_midnight_ms / second_ms % 60, 2);
    append_number(out += '.', since_midnight_ms % second_ms, 3);
}

void append_iso_timestamp(std::string& out, std::int64_t timestamp_ms) {
    append_iso_date(out, floor_divide(timestamp_ms, day_ms));
    append_iso_time(out += 'T', floor_modulo(timestamp_ms, day_ms));
    out += 'Z';
}

void append_strftime(std::string& out, std::string_view format, std::int64_t timestamp_ms) {
    for (std::size_t at = 0; at < format.size(); ++at) {
        if (format[at] == '%' && at + 1 < format.size()) {
            append_field(out, format[++at], timestamp_ms);
        } else {
            out += format[at];
        }
    }
}

std::int64_t strftime_unit_ms(std::string_view format) {
    auto unit_ms = day_ms;
    for (auto at = format.find('%'); at != format.npos; at = format.find('%', at + 2))
        unit_ms = std::min(unit_ms, at + 1 < format.size() ? field_unit_ms(format[at + 1]) : 0);
    return unit_ms;
}

}  // namespace weir::base
