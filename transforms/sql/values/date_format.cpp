#include "transforms/sql/values/date_format.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "base/text/ascii.hpp"
#include "transforms/sql/values/characters.hpp"
#include "transforms/sql/values/reused.hpp"
#include "transforms/sql/values/time_tokens.hpp"

namespace weir::transforms::sql {
namespace {

struct keyword {
    std::string_view name;  // in capitals
    date_part part;
    int size = 0;
};
// Longer ones first.
constexpr keyword keywords[] = {
    {"MONTH", date_part::month_name},
    {"SSSSS", date_part::seconds_of_day},
    {"Y,YYY", date_part::year, 5},
    {"A.M.", date_part::half_of_day, 1},
    {"P.M.", date_part::half_of_day, 1},
    {"A.D.", date_part::era, 1},
    {"B.C.", date_part::era, 1},
    {"HH24", date_part::hour_24},
    {"HH12", date_part::hour_12},
    {"SSSS", date_part::seconds_of_day},
    {"YYYY", date_part::year, 4},
    {"IYYY", date_part::iso_year, 4},
    {"IDDD", date_part::iso_day_of_year},
    {"DDD", date_part::day_of_year},
    {"DAY", date_part::day_name},
    {"FF1", date_part::fraction, 1},
    {"FF2", date_part::fraction, 2},
    {"FF3", date_part::fraction, 3},
    {"FF4", date_part::fraction, 4},
    {"FF5", date_part::fraction, 5},
    {"FF6", date_part::fraction, 6},
    {"IYY", date_part::iso_year, 3},
    {"MON", date_part::month_short},
    {"TZH", date_part::zone_hours},
    {"TZM", date_part::zone_minutes},
    {"YYY", date_part::year, 3},
    {"AD", date_part::era},
    {"AM", date_part::half_of_day},
    {"BC", date_part::era},
    {"CC", date_part::century},
    {"DD", date_part::day},
    {"DY", date_part::day_short},
    {"FX", date_part::exact},
    {"HH", date_part::hour_12},
    {"ID", date_part::iso_weekday},
    {"IW", date_part::iso_week},
    {"IY", date_part::iso_year, 2},
    {"MI", date_part::minute},
    {"MM", date_part::month},
    {"MS", date_part::milliseconds, 3},
    {"OF", date_part::zone_offset},
    {"PM", date_part::half_of_day},
    {"RM", date_part::month_roman},
    {"SS", date_part::second},
    {"TZ", date_part::zone_name},
    {"US", date_part::fraction, 6},
    {"WW", date_part::week},
    {"YY", date_part::year, 2},
    {"D", date_part::weekday},
    {"I", date_part::iso_year, 1},
    {"J", date_part::julian},
    {"Q", date_part::quarter},
    {"W", date_part::week_of_month},
    {"Y", date_part::year, 1},
};

bool is_name(date_part part) {
    return part == date_part::month_name || part == date_part::month_short ||
           part == date_part::day_name || part == date_part::day_short;
}

bool is_numeric_part(date_part part) {
    using enum date_part;
    return !is_name(part) && part != month_roman && (part < half_of_day || part == zone_minutes);
}

// A key word is in upper or in lower case. Those for names can also be capitalized.
std::optional<letters> spelling_at(std::string_view text, std::string_view name, bool is_of_name) {
    text = text.substr(0, name.size());
    if (!base::equals_ignoring_case(text, name)) return std::nullopt;
    if (text == name) return letters::upper;
    if (std::ranges::any_of(text.substr(1), base::is_upper)) return std::nullopt;
    if (base::is_lower(text[0])) return letters::lower;
    return is_of_name ? std::optional(letters::first_upper) : std::nullopt;
}

std::optional<letters> take_modifier(std::string_view& text, std::string_view name) {
    const auto out = spelling_at(text, name, false);
    if (out) text.remove_prefix(name.size());
    return out;
}

std::optional<format_node> take_keyword(std::string_view& text) {
    format_node out;
    out.is_filled = !take_modifier(text, "FM");
    out.is_translated = out.is_filled && take_modifier(text, "TM");
    for (const auto& each : keywords) {
        const auto as = spelling_at(text, each.name, is_name(each.part));
        if (!as) continue;
        out.part = each.part;
        out.size = each.size;
        out.as = *as;
        out.is_dotted = each.name.ends_with('.');
        out.is_number = is_numeric_part(each.part);
        out.text = text.substr(0, each.name.size());
        text.remove_prefix(each.name.size());
        const auto ending = take_modifier(text, "TH");
        out.has_ending = ending && out.is_number && each.part != date_part::zone_minutes;
        out.ending_is_lower = ending == letters::lower;
        if (!ending && text.starts_with("SP")) text.remove_prefix(2);
        return out;
    }
    return std::nullopt;
}

}  // namespace

std::string take_template_literal(std::string_view& text) {
    std::string out;
    if (skip_prefix(text, '"')) {
        for (; !text.empty() && !skip_prefix(text, '"'); text.remove_prefix(1)) {
            if (text[0] == '\\' && text.size() > 1) text.remove_prefix(1);
            out += text[0];
        }
        return out;
    }
    if (text.starts_with("\\\"")) text.remove_prefix(1);
    out = first_character(text);
    text.remove_prefix(out.size());
    return out;
}

std::vector<format_node> read_date_format(std::string_view text) {
    std::vector<format_node> out;
    while (!text.empty()) {
        if (auto found = take_keyword(text)) {
            out.push_back(std::move(*found));
            continue;
        }
        const bool is_quoted = text.starts_with('"');
        const auto literal = take_template_literal(text);
        for (std::string_view rest = literal; !rest.empty();) {
            auto& node = out.emplace_back();
            if (!is_quoted && is_date_separator(rest[0])) node.part = date_part::separator;
            node.text = first_character(rest);
            rest.remove_prefix(node.text.size());
        }
    }
    return out;
}

std::string_view ordinal_ending(std::string_view digits) {
    const char last = digits.back();
    const bool is_teen = digits.size() > 1 && digits[digits.size() - 2] == '1';
    if (is_teen || last < '1' || last > '3') return "th";
    return last == '1' ? "st" : last == '2' ? "nd" : "rd";
}

// ---- written -----------------------------------------------------------------------------------

namespace {

struct shown_time {
    base::civil_date date;
    std::int64_t days = 0;
    std::int64_t hours = 0;
    std::int64_t time_us = 0;
    bool has_zone = false;
    bool is_interval = false;
};

std::string cased(std::string_view name, letters as) {
    std::string out(name);
    for (std::size_t index = 0; index < out.size(); ++index) {
        const bool is_upper = as == letters::upper || (as == letters::first_upper && index == 0);
        out[index] = is_upper ? base::upper(out[index]) : base::lower(out[index]);
    }
    return out;
}

std::string numbered(std::int64_t value, int width, const format_node& by) {
    if (!by.is_filled) return fmt::to_string(value);
    if (width == 2 && value >= 0 && value < 100)
        return {static_cast<char>('0' + value / 10), static_cast<char>('0' + value % 10)};
    return value < 0 ? fmt::format("-{:0{}}", -value, width) : fmt::format("{:0{}}", value, width);
}

std::string year_of(std::int64_t year, const format_node& by, bool is_interval = false) {
    const auto shown = year > 0 || is_interval ? year : 1 - year;
    if (by.size == 5) return fmt::format("{},{:03}", shown / 1000, shown % 1000);
    std::int64_t bound = 1;
    for (int index = 0; index < by.size; ++index)
        bound *= 10;
    return numbered(by.size == 4 ? shown : shown % bound, by.size, by);
}

// Within its day.
std::string written_time(const format_node& by, const shown_time& of) {
    const auto hour = of.hours;
    const auto rest_us = of.time_us % (3600 * second_us);
    switch (by.part) {
        case date_part::hour_24:
            return numbered(hour, 2, by);
        case date_part::hour_12:
            return hour % 12 == 0 ? numbered(12, hour < 0 ? 3 : 2, by) : numbered(hour % 12, 2, by);
        case date_part::minute:
            return numbered(rest_us / (60 * second_us), 2, by);
        case date_part::second:
            return numbered(rest_us / second_us % 60, 2, by);
        case date_part::seconds_of_day:
            return fmt::to_string(hour * 3600 + rest_us / second_us);
        case date_part::milliseconds:
        case date_part::fraction: {
            auto value = rest_us % second_us;
            for (int digits = 6; digits > by.size; --digits)
                value /= 10;
            return fmt::format("{:0{}}", value, by.size);
        }
        case date_part::half_of_day:
            return cased(by.is_dotted ? (hour % 24 >= 12 ? "P.M." : "A.M.")
                                      : (hour % 24 >= 12 ? "PM" : "AM"),
                         by.as == letters::lower ? letters::lower : letters::upper);
        case date_part::era: {
            const bool is_before = of.date.year <= 0;
            return cased(by.is_dotted ? (is_before ? "B.C." : "A.D.") : (is_before ? "BC" : "AD"),
                         by.as == letters::lower ? letters::lower : letters::upper);
        }
        case date_part::zone_name:
            return !of.has_zone ? "" : by.as == letters::lower ? "utc" : "UTC";
        case date_part::zone_offset:
            return by.is_filled ? "+00" : "+0";
        case date_part::exact:
            return "";
        case date_part::zone_minutes:
            return "00";
        default:
            return "+00";
    }
}

std::string written(const format_node& by, const shown_time& of) {
    const auto day_of_year = of.days - base::days_of_date(of.date.year, 1, 1) + 1;
    const auto name = [&](std::string_view full, int width) {
        auto out = cased(full, by.as);
        if (by.is_filled && !by.is_translated && width > 0)
            out.resize(std::max<std::size_t>(out.size(), 9), ' ');
        return out;
    };
    switch (by.part) {
        case date_part::year:
            return year_of(of.date.year, by, of.is_interval);
        case date_part::iso_year:
            return year_of(iso_week_of(of.days).year, by);
        case date_part::month_name:
            return name(month_names[static_cast<std::size_t>(of.date.month - 1)], 9);
        case date_part::month_short:
            return name(month_names[static_cast<std::size_t>(of.date.month - 1)].substr(0, 3), 0);
        case date_part::month:
            return numbered(of.date.month, 2, by);
        case date_part::month_roman: {
            auto out = cased(roman_months[static_cast<std::size_t>(of.date.month - 1)], by.as);
            if (by.is_filled) out.resize(4, ' ');
            return out;
        }
        case date_part::day_name:
            return name(day_names[static_cast<std::size_t>(base::weekday_of_days(of.days))], 9);
        case date_part::day_short:
            return name(
                day_names[static_cast<std::size_t>(base::weekday_of_days(of.days))].substr(0, 3),
                0);
        case date_part::day_of_year:
            return numbered(day_of_year, 3, by);
        case date_part::iso_day_of_year:
            return numbered(
                (iso_week_of(of.days).week - 1) * 7 + (base::weekday_of_days(of.days) + 6) % 7 + 1,
                3, by);
        case date_part::day:
            return of.date.day < 0 ? fmt::to_string(of.date.day) : numbered(of.date.day, 2, by);
        case date_part::weekday:
            return fmt::to_string(base::weekday_of_days(of.days) + 1);
        case date_part::iso_weekday:
            return fmt::to_string((base::weekday_of_days(of.days) + 6) % 7 + 1);
        case date_part::week_of_month:
            return fmt::to_string((of.date.day - 1) / 7 + 1);
        case date_part::week:
            return numbered((day_of_year - 1) / 7 + 1, 2, by);
        case date_part::iso_week:
            return numbered(iso_week_of(of.days).week, 2, by);
        case date_part::century: {
            const auto year = of.date.year;
            return numbered(year > 0 ? (year + 99) / 100 : year / 100 - 1, 2, by);
        }
        case date_part::julian:
            return fmt::to_string(of.days + 2'440'588);
        case date_part::quarter:
            return fmt::to_string((of.date.month - 1) / 3 + 1);
        default:
            return written_time(by, of);
    }
}

std::string_view formatted(const std::vector<format_node>& by, const shown_time& of,
                           connect::data::arena& memory) {
    reused<std::string> out;
    for (const auto& each : by) {
        if (each.part <= date_part::separator) {
            out += each.text;
            continue;
        }
        const auto part = written(each, of);
        out += part;
        if (each.has_ending && !part.empty()) {
            const auto ending = ordinal_ending(part);
            out += each.ending_is_lower ? std::string(ending) : cased(ending, letters::upper);
        }
    }
    return memory.copy(out);
}

}  // namespace

std::string_view format_moment(const std::vector<format_node>& by, std::int64_t moment_us,
                               bool has_zone, connect::data::arena& memory) {
    const auto parts = split_moment(moment_us);
    return formatted(by,
                     {.date = base::date_of_days(parts.days),
                      .days = parts.days,
                      .hours = parts.time_us / (3600 * second_us),
                      .time_us = parts.time_us,
                      .has_zone = has_zone},
                     memory);
}

std::optional<std::string_view> format_interval(const std::vector<format_node>& by, const datum& of,
                                                connect::data::arena& memory) {
    const auto is_of_interval = [](const format_node& each) {
        using enum date_part;
        return each.part <= year || each.part == month || each.part == day || each.part == exact ||
               (each.part >= hour_24 && each.part <= half_of_day);
    };
    if (!std::ranges::all_of(by, is_of_interval)) return std::nullopt;
    return formatted(by,
                     {.date = {.year = of.months / 12, .month = of.months % 12, .day = of.days},
                      .hours = of.integer / hour_us,
                      .time_us = of.integer,
                      .is_interval = true},
                     memory);
}

}  // namespace weir::transforms::sql
