#include "transforms/sql/values/moment.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

namespace weir::transforms::sql {

// A week belongs to the year of its Thursday.
iso_week iso_week_of(std::int64_t days) {
    const auto thursday = days - (base::weekday_of_days(days) + 6) % 7 + 3;
    const auto year = base::date_of_days(thursday).year;
    return {.year = year, .week = (thursday - base::days_of_date(year, 1, 1)) / 7 + 1};
}

day_and_time split_moment(std::int64_t moment_us) {
    return {.days = base::floor_divide(moment_us, day_us),
            .time_us = base::floor_modulo(moment_us, day_us)};
}

__int128 rounded_time(__int128 time_us, std::int64_t digits) {
    std::int64_t unit = 1;
    for (digits = std::max<std::int64_t>(digits, 0); digits < 6; ++digits)
        unit *= 10;
    return (time_us + (time_us < 0 ? -unit : unit) / 2) / unit * unit;
}

// Postgres counts from the year 2000, so it rounds halves away from that year.
__int128 rounded_moment(__int128 moment_us, std::int64_t digits) {
    constexpr auto origin = base::days_of_date(2000, 1, 1) * day_us;
    return rounded_time(moment_us - origin, digits) + origin;
}

// ---- written -----------------------------------------------------------------------------------

namespace {

// Without zeros at its end; empty for none.
std::string fraction_of(std::int64_t time_us) {
    const auto fraction = std::abs(time_us) % second_us;
    if (fraction == 0) return {};
    auto out = fmt::format(".{:06}", fraction);
    while (out.ends_with('0'))
        out.pop_back();
    return out;
}

std::string year_text(std::int64_t year) {
    return fmt::format("{:04}", year > 0 ? year : 1 - year);
}

}  // namespace

std::string text_of_date(std::int64_t days) {
    if (is_endless(days)) return days > 0 ? "infinity" : "-infinity";
    const auto date = base::date_of_days(days);
    return fmt::format("{}-{:02}-{:02}{}", year_text(date.year), date.month, date.day,
                       date.year > 0 ? "" : " BC");
}

std::string text_of_time(std::int64_t time_us) {
    const auto seconds = time_us / second_us;
    return fmt::format("{:02}:{:02}:{:02}{}", seconds / 3600, seconds / 60 % 60, seconds % 60,
                       fraction_of(time_us));
}

std::string_view text_of_timestamp(std::int64_t moment_us, timestamp_style style,
                                   connect::data::arena& memory) {
    if (is_endless(moment_us)) return moment_us > 0 ? "infinity" : "-infinity";
    const auto parts = split_moment(moment_us);
    const auto date = base::date_of_days(parts.days);
    const auto room =
        memory.take_array<char>(sizeof "294247-01-01 00:00:00.000001 BC" + style.zone.size());
    auto* end = room.data();
    const auto put = [&end](std::int64_t value, int width, char after) {
        for (int index = width - 1; index >= 0; --index, value /= 10)
            end[index] = static_cast<char>('0' + value % 10);
        end += width;
        *end++ = after;
    };
    const auto year = date.year > 0 ? date.year : 1 - date.year;
    const auto seconds = parts.time_us / second_us;
    put(year, year > 99'999 ? 6 : year > 9999 ? 5 : 4, '-');
    put(date.month, 2, '-');
    put(date.day, 2, style.separator);
    put(seconds / 3600, 2, ':');
    put(seconds / 60 % 60, 2, ':');
    put(seconds % 60, 2, '.');
    put(parts.time_us % second_us, 6, '0');
    while (end[-1] == '0')
        --end;
    if (end[-1] == '.') --end;
    end = std::ranges::copy(style.zone, end).out;
    if (date.year <= 0) end = std::copy_n(" BC", 3, end);
    return {room.data(), end};
}

std::string text_of_interval(const datum& of) {
    std::string out;
    // A positive part behind a negative one has its sign.
    bool is_negative = false;
    const auto add = [&](std::int64_t count, std::string_view unit) {
        if (count == 0) return;
        out += fmt::format("{}{}{} {}{}", out.empty() ? "" : " ",
                           is_negative && count > 0 ? "+" : "", count, unit, count == 1 ? "" : "s");
        is_negative = count < 0;
    };
    add(of.months / 12, "year");
    add(of.months % 12, "mon");
    add(of.days, "day");
    if (of.integer == 0 && !out.empty()) return out;
    const bool is_below = of.integer < 0;
    const auto size =
        is_below ? -static_cast<std::uint64_t>(of.integer) : static_cast<std::uint64_t>(of.integer);
    const auto seconds = size / second_us;
    auto fraction = fmt::format(".{:06}", size % second_us);
    fraction.erase(std::min(fraction.find_last_not_of('0') + 1, fraction.size()));
    if (fraction == ".") fraction.clear();
    out += fmt::format("{}{}{:02}:{:02}:{:02}{}", out.empty() ? "" : " ",
                       is_below      ? "-"
                       : is_negative ? "+"
                                     : "",
                       seconds / 3600, seconds / 60 % 60, seconds % 60, fraction);
    return out;
}

}  // namespace weir::transforms::sql
