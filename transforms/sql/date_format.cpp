#include "transforms/sql/date_format.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "base/text/ascii.hpp"
#include "transforms/sql/reused.hpp"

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
    {"HH", date_part::hour_12},
    {"ID", date_part::iso_weekday},
    {"IW", date_part::iso_week},
    {"IY", date_part::iso_year, 2},
    {"MI", date_part::minute},
    {"MM", date_part::month},
    {"MS", date_part::fraction, 3},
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

bool begins_with(std::string_view text, std::string_view name) {
    return base::equals_ignoring_case(text.substr(0, name.size()), name);
}

constexpr std::array<std::string_view, 12> months = {
    "January", "February", "March",     "April",   "May",      "June",
    "July",    "August",   "September", "October", "November", "December"};
constexpr std::array<std::string_view, 7> days = {"Sunday",   "Monday", "Tuesday", "Wednesday",
                                                  "Thursday", "Friday", "Saturday"};
constexpr std::array<std::string_view, 12> romans = {"I",   "II",   "III", "IV", "V",  "VI",
                                                     "VII", "VIII", "IX",  "X",  "XI", "XII"};

// Literal text in front of the next template.
void take_literal(std::string_view& text, std::string& into) {
    if (text[0] == '"') {
        text.remove_prefix(1);
        for (; !text.empty() && text[0] != '"'; text.remove_prefix(1)) {
            if (text[0] == '\\' && text.size() > 1) text.remove_prefix(1);
            into += text[0];
        }
        if (!text.empty()) text.remove_prefix(1);
        return;
    }
    if (text[0] == '\\' && text.size() > 1 && text[1] == '"') text.remove_prefix(1);
    into += text[0];
    text.remove_prefix(1);
}

}  // namespace

std::vector<format_node> read_date_format(std::string_view text) {
    std::vector<format_node> out;
    const auto literal = [&out]() -> std::string& {
        if (out.empty() || out.back().part != date_part::text) out.emplace_back();
        return out.back().text;
    };
    while (!text.empty()) {
        bool is_filled = true;
        auto rest = text;
        while (begins_with(rest, "FM") || begins_with(rest, "FX") || begins_with(rest, "TM")) {
            if (begins_with(rest, "FM")) is_filled = false;
            rest.remove_prefix(2);
        }
        const auto* found = std::ranges::find_if(
            keywords, [&](const auto& each) { return begins_with(rest, each.name); });
        if (found == std::end(keywords)) {
            text = rest.empty() ? rest : text;
            if (rest.size() != text.size()) text = rest;
            if (!text.empty()) take_literal(text, literal());
            continue;
        }
        format_node node{.part = found->part, .size = found->size, .text = {}};
        node.is_filled = is_filled;
        const bool names_dots = node.part == date_part::half_of_day || node.part == date_part::era;
        node.is_dotted = names_dots && node.size == 1;
        const auto second = found->name.size() > 1 ? rest[1] : rest[0];
        node.as = base::is_lower(rest[0])  ? letters::lower
                  : base::is_lower(second) ? letters::first_upper
                                           : letters::upper;
        rest.remove_prefix(found->name.size());
        if (begins_with(rest, "TH")) {
            node.has_ending = true;
            node.ending_is_lower = base::is_lower(rest[0]);
            rest.remove_prefix(2);
        }
        out.push_back(std::move(node));
        text = rest;
    }
    return out;
}

// ---- written -----------------------------------------------------------------------------------

namespace {

struct shown_time {
    base::civil_date date;
    std::int64_t days = 0;
    std::int64_t hours = 0;
    std::int64_t time_us = 0;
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

std::string_view ending_of(std::string_view number) {
    const char last = number.back();
    const bool is_teen = number.size() > 1 && number[number.size() - 2] == '1';
    if (is_teen || last < '1' || last > '3') return "th";
    return last == '1' ? "st" : last == '2' ? "nd" : "rd";
}

std::string year_of(std::int64_t year, const format_node& by) {
    const auto shown = year > 0 ? year : 1 - year;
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
            return numbered(hour % 12 == 0 ? 12 : hour % 12, 2, by);
        case date_part::minute:
            return numbered(rest_us / (60 * second_us), 2, by);
        case date_part::second:
            return numbered(rest_us / second_us % 60, 2, by);
        case date_part::seconds_of_day:
            return fmt::to_string(hour * 3600 + rest_us / second_us);
        case date_part::fraction: {
            auto out = fmt::format("{:06}", std::abs(rest_us % second_us));
            out.resize(static_cast<std::size_t>(by.size));
            return out;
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
            return by.as == letters::lower ? "utc" : "UTC";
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
        if (by.is_filled && width > 0) out.resize(std::max<std::size_t>(out.size(), 9), ' ');
        return out;
    };
    switch (by.part) {
        case date_part::year:
            return year_of(of.date.year, by);
        case date_part::iso_year:
            return year_of(iso_week_of(of.days).year, by);
        case date_part::month_name:
            return name(months[static_cast<std::size_t>(of.date.month - 1)], 9);
        case date_part::month_short:
            return name(months[static_cast<std::size_t>(of.date.month - 1)].substr(0, 3), 0);
        case date_part::month:
            return numbered(of.date.month, 2, by);
        case date_part::month_roman: {
            auto out = cased(romans[static_cast<std::size_t>(of.date.month - 1)], by.as);
            if (by.is_filled) out.resize(4, ' ');
            return out;
        }
        case date_part::day_name:
            return name(days[static_cast<std::size_t>(base::weekday_of_days(of.days))], 9);
        case date_part::day_short:
            return name(days[static_cast<std::size_t>(base::weekday_of_days(of.days))].substr(0, 3),
                        0);
        case date_part::day_of_year:
            return numbered(day_of_year, 3, by);
        case date_part::iso_day_of_year:
            return numbered(
                (iso_week_of(of.days).week - 1) * 7 + (base::weekday_of_days(of.days) + 6) % 7 + 1,
                3, by);
        case date_part::day:
            return numbered(of.date.day, 2, by);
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
        if (each.part == date_part::text) {
            out += each.text;
            continue;
        }
        const auto part = written(each, of);
        out += part;
        if (each.has_ending && !part.empty()) {
            const auto ending = ending_of(part);
            out += each.ending_is_lower ? std::string(ending) : cased(ending, letters::upper);
        }
    }
    return memory.copy(out);
}

}  // namespace

std::string_view format_moment(const std::vector<format_node>& by, std::int64_t moment_us,
                               connect::data::arena& memory) {
    const auto parts = split_moment(moment_us);
    return formatted(by,
                     {.date = base::date_of_days(parts.days),
                      .days = parts.days,
                      .hours = parts.time_us / (3600 * second_us),
                      .time_us = parts.time_us},
                     memory);
}

// ---- read --------------------------------------------------------------------------------------

namespace {

class formatted_reader {
  public:
    explicit formatted_reader(std::string_view text) : text_(text), rest_(text) {}

    std::expected<std::int64_t, std::string> read(const std::vector<format_node>& by) {
        for (std::size_t index = 0; index < by.size() && wrong_.empty() && !rest_.empty();
             ++index) {
            const auto& each = by[index];
            if (each.part == date_part::text) {
                skip_literal(each.text);
                continue;
            }
            // Digits that touch the next number are shared out by the templates' sizes.
            const bool is_next = index + 1 < by.size() && by[index + 1].part != date_part::text;
            take(each, is_next);
        }
        if (!wrong_.empty()) return std::unexpected(wrong_);
        return moment();
    }

  private:
    void fail(std::string why) {
        if (wrong_.empty()) wrong_ = std::move(why);
    }

    // A separator stands for any, and for none; letters stand for as many characters.
    void skip_literal(std::string_view literal) {
        for (const char each : literal) {
            if (rest_.empty()) return;
            const bool is_separator =
                !base::is_alphanumeric(rest_[0]) && rest_[0] != '+' && rest_[0] != '-';
            if (base::is_alphanumeric(each) || is_separator || rest_[0] == each)
                rest_.remove_prefix(1);
        }
    }
    void skip_blanks() {
        while (!rest_.empty() && rest_[0] == ' ')
            rest_.remove_prefix(1);
    }

    std::optional<std::int64_t> number(int most) {
        skip_blanks();
        const bool is_negative = rest_.starts_with('-');
        std::size_t at = is_negative || rest_.starts_with('+') ? 1 : 0;
        const auto begin = at;
        std::int64_t out = 0;
        while (at < rest_.size() && base::is_digit(rest_[at]) &&
               at - begin < static_cast<std::size_t>(most))
            out = out * 10 + (rest_[at++] - '0');
        if (at == begin) {
            fail(fmt::format("invalid value \"{}\" for a number", rest_.substr(0, 4)));
            return std::nullopt;
        }
        digits_ = static_cast<int>(at - begin);
        rest_.remove_prefix(at);
        return is_negative ? -out : out;
    }

    template <std::size_t Size>
    int name(const std::array<std::string_view, Size>& of, bool is_short) {
        skip_blanks();
        for (std::size_t index = 0; index < Size; ++index) {
            const auto wanted = is_short ? of[index].substr(0, 3) : of[index];
            if (!begins_with(rest_, wanted)) continue;
            rest_.remove_prefix(wanted.size());
            return static_cast<int>(index) + 1;
        }
        fail(fmt::format("invalid value \"{}\" for a name", rest_.substr(0, 9)));
        return 0;
    }

    bool choice(std::string_view yes, std::string_view no) {
        skip_blanks();
        for (const auto each : {yes, no}) {
            if (!begins_with(rest_, each)) continue;
            rest_.remove_prefix(each.size());
            return each == yes;
        }
        fail(fmt::format("invalid value \"{}\" for \"{}\"", rest_.substr(0, 4), yes));
        return false;
    }

    void take(const format_node& by, bool is_next) {
        const auto plain = [&](std::int64_t& into, int most) {
            if (const auto found = number(is_next ? most : 18)) into = *found;
        };
        switch (by.part) {
            case date_part::year:
                return take_year(by.size == 5 ? 4 : by.size, is_next);
            case date_part::month_name:
                month_ = name(months, false);
                return;
            case date_part::month_short:
                month_ = name(months, true);
                return;
            case date_part::month:
                return plain(month_, 2);
            case date_part::day_name:
                (void)name(days, false);
                return;
            case date_part::day_short:
                (void)name(days, true);
                return;
            case date_part::day_of_year:
                return plain(day_of_year_, 3);
            case date_part::day:
                return plain(day_, 2);
            case date_part::hour_24:
                return plain(hour_, 2);
            case date_part::hour_12:
                is_twelve_ = true;
                return plain(hour_, 2);
            case date_part::minute:
                return plain(minute_, 2);
            case date_part::second:
                return plain(second_, 2);
            case date_part::seconds_of_day:
                return plain(seconds_of_day_, 5);
            case date_part::fraction:
                return take_fraction(by.size);
            case date_part::half_of_day:
                is_afternoon_ = by.is_dotted ? choice("P.M.", "A.M.") : choice("PM", "AM");
                return;
            case date_part::era:
                is_before_ = by.is_dotted ? choice("B.C.", "A.D.") : choice("BC", "AD");
                return;
            case date_part::zone_hours:
                return take_zone(false);
            case date_part::zone_minutes:
                return take_zone(true);
            default:
                fail("this template cannot be read, only written");
        }
    }

    void take_year(int size, bool is_next) {
        const auto found = number(is_next || size < 4 ? size : 18);
        if (!found) return;
        year_ = *found;
        // Two digits are of 1970 to 2069.
        if (digits_ <= 2 && size < 4) year_ += year_ < 70 ? 2000 : 1900;
        if (digits_ == 3 && size < 4) year_ += year_ < 100 ? 2000 : year_ >= 520 ? 1000 : 2000;
    }

    void take_fraction(int size) {
        const auto found = number(size);
        if (!found) return;
        fraction_us_ = *found;
        for (int index = digits_; index < 6; ++index)
            fraction_us_ *= 10;
    }

    void take_zone(bool is_minutes) {
        skip_blanks();
        const bool is_west = rest_.starts_with('-');
        if (is_west || rest_.starts_with('+')) rest_.remove_prefix(1);
        if (!is_minutes) is_west_ = is_west;
        const auto found = number(2);
        if (found) offset_s_ += *found * (is_minutes ? 60 : 3600);
    }

    std::expected<std::int64_t, std::string> moment() const {
        const auto range = [this] {
            return std::unexpected(
                fmt::format("date/time field value out of range: \"{}\"", text_));
        };
        auto hour = hour_;
        if (is_twelve_) {
            if (hour < 1 || hour > 12)
                return std::unexpected(
                    fmt::format("hour \"{}\" is invalid for the 12-hour clock", hour));
            hour = hour % 12 + (is_afternoon_ ? 12 : 0);
        }
        constexpr std::int64_t year_max = 300'000;
        if (std::abs(year_) > year_max) return range();
        const auto year = is_before_ ? 1 - year_ : year_ == 0 ? 0 : year_;
        const bool fits = month_ >= 1 && month_ <= 12 && day_ >= 1 && hour >= 0 && hour < 24 &&
                          minute_ >= 0 && minute_ < 60 && second_ >= 0 && second_ < 60 &&
                          seconds_of_day_ >= 0 && seconds_of_day_ <= 86'400 &&
                          day_ <= base::days_in_month(year, static_cast<int>(month_)) &&
                          day_of_year_ >= 0 && day_of_year_ <= 366;
        if (!fits) return range();
        const auto day = day_of_year_ > 0 ? base::days_of_date(year, 1, 1) + day_of_year_ - 1
                                          : base::days_of_date(year, month_, day_);
        if (day < first_day || day >= end_of_timestamps / day_us - 1) return range();
        const auto seconds = day * 86'400 + hour * 3600 + minute_ * 60 + second_ + seconds_of_day_ -
                             (is_west_ ? -offset_s_ : offset_s_);
        return seconds * second_us + fraction_us_;
    }

    std::string_view text_;
    std::string_view rest_;
    std::string wrong_;
    int digits_ = 0;  // of the last number
    std::int64_t year_ = 0;
    std::int64_t month_ = 1;
    std::int64_t day_ = 1;
    std::int64_t day_of_year_ = 0;
    std::int64_t hour_ = 0;
    std::int64_t minute_ = 0;
    std::int64_t second_ = 0;
    std::int64_t seconds_of_day_ = 0;
    std::int64_t fraction_us_ = 0;
    std::int64_t offset_s_ = 0;
    bool is_west_ = false;
    bool is_twelve_ = false;
    bool is_afternoon_ = false;
    bool is_before_ = false;
};

}  // namespace

std::expected<std::int64_t, std::string> read_formatted(const std::vector<format_node>& by,
                                                        std::string_view text) {
    return formatted_reader(text).read(by);
}

}  // namespace weir::transforms::sql
