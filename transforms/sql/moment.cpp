#include "transforms/sql/moment.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <map>

#include "base/text/ascii.hpp"

namespace weir::transforms::sql {

// A week belongs to the year of its Thursday.
iso_week iso_week_of(std::int64_t days) {
    const auto thursday = days - (base::weekday_of_days(days) + 6) % 7 + 3;
    const auto year = base::date_of_days(thursday).year;
    return {.year = year, .week = (thursday - base::days_of_date(year, 1, 1)) / 7 + 1};
}

day_and_time split_moment(std::int64_t moment_us) {
    const auto days = base::floor_divide(moment_us, day_us);
    return {.days = days, .time_us = moment_us - days * day_us};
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

// ---- read --------------------------------------------------------------------------------------

namespace {

using base::is_digit;
using base::is_letter;

constexpr std::array<std::string_view, 12> month_names = {
    "january", "february", "march",     "april",   "may",      "june",
    "july",    "august",   "september", "october", "november", "december"};
constexpr std::array<std::string_view, 7> day_names = {"sunday",   "monday", "tuesday", "wednesday",
                                                       "thursday", "friday", "saturday"};

// The place of a name of which the first three letters are there, or all; 0 for none.
template <std::size_t Size>
int place_of_name(const std::array<std::string_view, Size>& names, std::string_view word) {
    for (std::size_t index = 0; index < Size; ++index) {
        if (word.size() >= 3 && (word == names[index] || word == names[index].substr(0, 3)))
            return static_cast<int>(index) + 1;
    }
    return 0;
}

// One text, from left to right.
class moment_reader {
  public:
    moment_reader(std::string_view text, std::int64_t now_us) : rest_(text), now_us_(now_us) {}

    std::expected<moment_text, moment_error> read() {
        while (!wrong_) {
            skip_blanks();
            if (rest_.empty()) break;
            read_part();
        }
        if (wrong_) return std::unexpected(*wrong_);
        if (is_special_) return out_;
        finish_date();
        if (wrong_) return std::unexpected(*wrong_);
        return out_;
    }

  private:
    void fail(moment_error how = moment_error::syntax) {
        if (!wrong_) wrong_ = how;
    }
    void skip_blanks() {
        while (!rest_.empty() && (base::is_whitespace(rest_[0]) || rest_[0] == ','))
            rest_.remove_prefix(1);
    }
    std::string_view take(bool (*fits)(char)) {
        std::size_t size = 0;
        while (size < rest_.size() && fits(rest_[size]))
            ++size;
        const auto out = rest_.substr(0, size);
        rest_.remove_prefix(size);
        return out;
    }
    static std::int64_t number(std::string_view digits) {
        std::int64_t out = 0;
        for (const char each : digits.substr(0, 15))
            out = out * 10 + (each - '0');
        return out;
    }

    void read_part() {
        const char first = rest_[0];
        if (is_digit(first)) {
            read_number();
        } else if (is_letter(first)) {
            read_word();
        } else if ((first == '+' || first == '-') && rest_.size() > 1 && is_letter(rest_[1])) {
            const bool is_negative = first == '-';
            rest_.remove_prefix(1);
            if (base::lower(rest_.substr(0, 3)) != "inf") return fail();
            read_word();
            if (is_negative) out_.days = minus_infinity;
        } else if ((first == '+' || first == '-') && out_.has_time) {
            read_zone_offset();
        } else {
            fail();
        }
    }

    void read_zone_offset() {
        std::size_t size = 1;
        while (size < rest_.size() && (is_digit(rest_[size]) || rest_[size] == ':'))
            ++size;
        const auto found = read_offset(rest_.substr(0, size));
        rest_.remove_prefix(size);
        if (!found || out_.offset) return fail();
        out_.offset = found;
    }

    void read_number() {
        const auto digits = take(is_digit);
        if (rest_.starts_with(':')) return read_time(digits);
        if (digits.size() == 6 && day_ > 0 && year_ != no_year) return read_time(digits);
        if (digits.size() >= 8 && !has_any_date()) return read_digits(digits);
        const char between = rest_.empty() ? ' ' : rest_[0];
        if ((between == '-' || between == '/' || between == '.') && !has_any_date())
            return read_date(digits, between);
        // "8 January 1999", "January 8, 1999"
        const bool is_day = day_ == 0 && digits.size() <= 2 && (month_ > 0 || year_ == no_year);
        if (is_day) {
            day_ = static_cast<int>(number(digits));
        } else if (year_ == no_year) {
            take_year(digits);
        } else {
            fail();
        }
    }
    bool has_any_date() const { return month_ != 0 || day_ != 0 || year_ != no_year; }

    // 20260131, 20260131T123456
    void read_digits(std::string_view digits) {
        const auto year_size = digits.size() - 4;
        year_ = number(digits.substr(0, year_size));
        month_ = static_cast<int>(number(digits.substr(year_size, 2)));
        day_ = static_cast<int>(number(digits.substr(year_size + 2)));
    }

    void take_year(std::string_view digits) {
        year_ = number(digits);
        if (digits.size() == 2) year_ += year_ < 70 ? 2000 : 1900;
    }

    // 2026-01-31, 1/31/2026, 31-Jan-2026
    void read_date(std::string_view first, char between) {
        rest_.remove_prefix(1);
        if (!rest_.empty() && is_letter(rest_[0])) {
            month_ = place_of_name(month_names, base::lower(take(is_letter)));
            const bool is_year = first.size() > 2;
            if (month_ == 0 || !rest_.starts_with(between)) return fail();
            rest_.remove_prefix(1);
            const auto last = take(is_digit);
            if (last.empty()) return fail();
            take_year(is_year ? first : last);
            day_ = static_cast<int>(number(is_year ? last : first));
            // Web servers write 10/Oct/2000:13:55:36.
            if (rest_.starts_with(':')) rest_.remove_prefix(1);
            return;
        }
        const auto second = take(is_digit);
        if (second.empty()) return fail();
        if (!rest_.starts_with(between)) {
            // 2026-031: the day of the year.
            if (first.size() < 4 || second.size() != 3) return fail();
            take_year(first);
            month_ = 1;
            day_ = static_cast<int>(number(second));
            is_day_of_year_ = true;
            return;
        }
        rest_.remove_prefix(1);
        const auto third = take(is_digit);
        if (third.empty()) return fail();
        const bool is_iso = first.size() > 2;
        take_year(is_iso ? first : third);
        month_ = static_cast<int>(number(is_iso ? second : first));
        day_ = static_cast<int>(number(is_iso ? third : second));
    }

    void read_time(std::string_view hours) {
        if (out_.has_time) return fail();
        std::int64_t parts[] = {number(hours), 0, 0};
        std::int64_t fraction = 0;
        const bool is_compact = !rest_.starts_with(':');  // 123456
        for (std::size_t index = 0; is_compact && index < 3; ++index)
            parts[index] = number(hours.substr(index * 2, 2));
        for (int index = 1; index < 3 && rest_.starts_with(':'); ++index) {
            rest_.remove_prefix(1);
            const auto digits = take(is_digit);
            if (digits.empty()) return fail();
            parts[index] = number(digits);
        }
        // ISO 8601 allows a comma, which Python and log4j write.
        const bool has_comma =
            year_ != no_year && rest_.size() > 1 && rest_[0] == ',' && is_digit(rest_[1]);
        if (rest_.starts_with('.') || has_comma) {
            rest_.remove_prefix(1);
            const auto digits = take(is_digit).substr(0, 15);
            double unit = 1;
            for (std::size_t index = 0; index < digits.size(); ++index)
                unit *= 10;
            fraction = std::llrint(static_cast<double>(number(digits)) / unit * 1e6);
        }
        if (parts[0] > 24 || parts[1] > 59 || parts[2] > 60) return fail(moment_error::range);
        out_.time_us = ((parts[0] * 60 + parts[1]) * 60 + parts[2]) * second_us + fraction;
        if (out_.time_us > day_us) return fail(moment_error::range);
        out_.has_time = true;
    }

    void read_word() {
        // Names of zones have more than letters: America/New_York.
        const auto is_of_name = [](char of) {
            return is_letter(of) || of == '/' || of == '_' || is_digit(of) || of == '-' ||
                   of == '+';
        };
        const auto before = rest_;
        auto word = base::lower(take(is_letter));
        if (word == "t" && has_any_date() && !rest_.empty() && is_digit(rest_[0])) return;
        if (word == "am" || word == "pm") return read_half(word == "pm");
        if (word == "ad" || word == "bc") {
            is_before_ = word == "bc";
            return;
        }
        if (word == "z" && out_.has_time && rest_.empty()) {
            out_.offset = 0;
            return;
        }
        if (const int month = place_of_name(month_names, word); month > 0 && month_ == 0) {
            month_ = month;
            return;
        }
        if (place_of_name(day_names, word) > 0) return;
        if (read_special(word)) return;
        if (!out_.has_time) return fail();
        rest_ = before;
        const auto name = take(+is_of_name);
        if (base::lower(name) == "z") {
            out_.offset = 0;
            return;
        }
        out_.zone = zone_named(name);
        if (!out_.zone) fail(moment_error::zone);
    }

    void read_half(bool is_afternoon) {
        const auto hour = out_.time_us / (3600 * second_us);
        if (!out_.has_time || hour < 1 || hour > 12) return fail(moment_error::range);
        const int shift = is_afternoon ? (hour == 12 ? 0 : 12) : (hour == 12 ? -12 : 0);
        out_.time_us += std::int64_t{shift} * 3600 * second_us;
    }

    bool read_special(std::string_view word) {
        const auto today = split_moment(now_us_).days;
        is_special_ = true;
        out_.has_date = true;
        if (word == "infinity") {
            out_.days = infinity;
        } else if (word == "epoch") {
            out_.offset = 0;
        } else if (word == "now") {
            out_.days = today;
            out_.time_us = split_moment(now_us_).time_us;
        } else if (word == "today" || word == "tomorrow" || word == "yesterday") {
            out_.days = today + (word == "tomorrow" ? 1 : word == "yesterday" ? -1 : 0);
        } else {
            is_special_ = out_.has_date = false;
            return false;
        }
        return true;
    }

    void finish_date() {
        if (!has_any_date()) {
            if (!out_.has_time) fail();
            return;
        }
        if (month_ == 0 || day_ == 0 || year_ == no_year) {
            const bool is_zero = year_ != no_year && (month_ == 0 || day_ == 0);
            return fail(is_zero ? moment_error::range : moment_error::syntax);
        }
        if (year_ == 0) return fail(moment_error::range);
        if (is_before_) year_ = 1 - year_;
        const int length = is_day_of_year_ ? static_cast<int>(base::days_of_date(year_ + 1, 1, 1) -
                                                              base::days_of_date(year_, 1, 1))
                           : month_ <= 12  ? base::days_in_month(year_, month_)
                                           : 0;
        if (day_ > length) return fail(moment_error::range);
        out_.days = base::days_of_date(year_, month_, day_);
        if (out_.days < first_day || out_.days >= end_of_days) return fail(moment_error::range);
        out_.has_date = true;
    }

    static constexpr std::int64_t no_year = std::numeric_limits<std::int64_t>::min();
    std::string_view rest_;
    std::int64_t now_us_;
    moment_text out_;
    std::optional<moment_error> wrong_;
    std::int64_t year_ = no_year;
    int month_ = 0;
    int day_ = 0;
    bool is_before_ = false;
    bool is_day_of_year_ = false;
    bool is_special_ = false;
};

// As in Postgres, an abbreviation is a fixed offset. The number is in hours west of UTC.
constexpr std::string_view abbreviations[] = {
    "utc0",  "gmt0",   "wet0",  "west-1", "bst-1",   "cet-1",   "cest-2",
    "eet-2", "eest-3", "jst-9", "kst-9",  "aest-10", "aedt-11", "est+5",
    "edt+4", "cst+6",  "cdt+5", "mst+7",  "mdt+6",   "pst+8",   "pdt+7"};

std::optional<base::time_zone> find_zone(std::string_view name) {
    auto spelled = base::lower(name);
    for (const auto each : abbreviations) {
        if (each.substr(0, each.find_first_of("0+-")) == spelled)
            return base::time_zone::of_rule(each);
    }
    if (auto found = base::time_zone::find(std::string(name))) return std::move(*found);
    // america/new_york
    for (std::size_t at = 0; at < spelled.size(); ++at) {
        if (is_letter(spelled[at]) && (at == 0 || !is_letter(spelled[at - 1])))
            spelled[at] = base::upper(spelled[at]);
    }
    if (auto found = base::time_zone::find(spelled)) return std::move(*found);
    return std::nullopt;
}

}  // namespace

std::expected<moment_text, moment_error> read_moment(std::string_view text, std::int64_t now_us) {
    return moment_reader(text, now_us).read();
}

std::optional<std::int32_t> read_offset(std::string_view text) {
    if (text.size() < 2 || (text[0] != '+' && text[0] != '-')) return std::nullopt;
    std::string digits;
    std::int32_t parts[] = {0, 0, 0};
    int index = 0;
    for (const char each : text.substr(1)) {
        if (each == ':') {
            if (digits.empty() || ++index > 2) return std::nullopt;
            digits.clear();
        } else if (!is_digit(each) || digits.size() >= 4) {
            return std::nullopt;
        } else {
            digits += each;
            parts[index] = parts[index] * 10 + (each - '0');
        }
    }
    if (digits.empty()) return std::nullopt;
    if (index == 0 && digits.size() > 2) {
        // hhmm
        parts[1] = parts[0] % 100;
        parts[0] /= 100;
    }
    if (parts[0] > 15 || parts[1] > 59 || parts[2] > 59) return std::nullopt;
    const auto out = (parts[0] * 60 + parts[1]) * 60 + parts[2];
    return text[0] == '-' ? -out : out;
}

std::shared_ptr<const base::time_zone> zone_named(std::string_view name) {
    constexpr std::size_t name_bytes_max = 255;
    if (name.size() > name_bytes_max) return nullptr;
    // A few names come again and again.
    thread_local std::map<std::string, std::shared_ptr<const base::time_zone>, std::less<>> known;
    const auto found = known.find(name);
    if (found != known.end()) return found->second;
    auto read = find_zone(name);
    auto made = read ? std::make_shared<const base::time_zone>(std::move(*read)) : nullptr;
    constexpr std::size_t names_max = 1000;
    if (known.size() < names_max) known.emplace(name, made);
    return made;
}

// ---- intervals ---------------------------------------------------------------------------------

namespace {

struct interval_unit {
    std::string_view name;  // any beginning of the plural, from `least` letters on
    std::size_t least;
    int months;
    int days;
    std::int64_t microseconds;
};
constexpr interval_unit units[] = {{"microseconds", 11, 0, 0, 1},
                                   {"usecs", 4, 0, 0, 1},
                                   {"us", 2, 0, 0, 1},
                                   {"milliseconds", 11, 0, 0, 1000},
                                   {"msecs", 4, 0, 0, 1000},
                                   {"ms", 2, 0, 0, 1000},
                                   {"seconds", 1, 0, 0, second_us},
                                   {"secs", 3, 0, 0, second_us},
                                   {"minutes", 1, 0, 0, 60 * second_us},
                                   {"mins", 3, 0, 0, 60 * second_us},
                                   {"hours", 1, 0, 0, 3600 * second_us},
                                   {"hrs", 2, 0, 0, 3600 * second_us},
                                   {"days", 1, 0, 1, 0},
                                   {"weeks", 1, 0, 7, 0},
                                   {"months", 3, 1, 0, 0},
                                   {"mons", 3, 1, 0, 0},
                                   {"years", 1, 12, 0, 0},
                                   {"yrs", 2, 12, 0, 0},
                                   {"decades", 3, 120, 0, 0},
                                   {"centuries", 1, 1200, 0, 0},
                                   {"century", 7, 1200, 0, 0},
                                   {"millennia", 3, 12000, 0, 0},
                                   {"millennium", 10, 12000, 0, 0}};

const interval_unit* unit_named(std::string_view word) {
    for (const auto& each : units) {
        const bool is_singular =
            word.size() + 1 == each.name.size() || word.size() == each.name.size();
        const bool is_short = word.size() == each.least;
        if (each.name.starts_with(word) && (is_singular || is_short)) return &each;
    }
    return nullptr;
}

class interval_reader {
  public:
    explicit interval_reader(std::string_view text) : rest_(text) {}

    std::optional<datum> read() {
        skip_blanks();
        if (rest_.starts_with('@')) rest_.remove_prefix(1);
        bool has_any = false;
        for (skip_blanks(); !rest_.empty(); skip_blanks()) {
            if (base::lower(rest_.substr(0, 4)) == "ago" && has_any) {
                months_ = -months_;
                days_ = -days_;
                time_us_ = -time_us_;
                break;
            }
            if (!read_field()) return std::nullopt;
            has_any = true;
        }
        if (!has_any) return std::nullopt;
        return finished();
    }

    // P1Y2M3DT4H5M6S
    std::optional<datum> read_iso() {
        rest_.remove_prefix(1);
        bool is_time = false;
        bool has_any = false;
        while (!rest_.empty()) {
            if (rest_[0] == 'T') {
                is_time = true;
                rest_.remove_prefix(1);
                continue;
            }
            const auto count = take_number();
            if (!count || rest_.empty()) return std::nullopt;
            const char letter = rest_[0];
            rest_.remove_prefix(1);
            const std::string_view name = letter == 'Y'   ? "year"
                                          : letter == 'W' ? "week"
                                          : letter == 'D' ? "day"
                                          : letter == 'H' ? "hour"
                                          : letter == 'S' ? "second"
                                          : letter != 'M' ? ""
                                          : is_time       ? "minute"
                                                          : "month";
            if (name.empty()) return std::nullopt;
            add(*count, *unit_named(name));
            has_any = true;
        }
        return has_any ? finished() : std::nullopt;
    }

  private:
    struct written_number {
        double value = 0;
        bool is_negative = false;
    };

    void skip_blanks() {
        while (!rest_.empty() && (rest_[0] == ' ' || rest_[0] == '\t' || rest_[0] == '\n'))
            rest_.remove_prefix(1);
    }

    std::optional<written_number> take_number() {
        written_number out;
        out.is_negative = rest_.starts_with('-');
        if (out.is_negative || rest_.starts_with('+')) rest_.remove_prefix(1);
        std::size_t size = 0;
        while (size < rest_.size() && (is_digit(rest_[size]) || rest_[size] == '.'))
            ++size;
        if (size == 0 || rest_.substr(0, size) == ".") return std::nullopt;
        out.value = std::strtod(std::string(rest_.substr(0, size)).c_str(), nullptr);
        if (out.is_negative) out.value = -out.value;
        rest_.remove_prefix(size);
        return out;
    }

    bool read_field() {
        const auto count = take_number();
        if (!count) return false;
        if (rest_.starts_with(':')) return read_clock(*count);
        skip_blanks();
        std::size_t size = 0;
        while (size < rest_.size() && is_letter(rest_[size]))
            ++size;
        const auto word = base::lower(rest_.substr(0, size));
        // A number alone is seconds.
        if (word.empty() || word == "ago") {
            add(*count, *unit_named("seconds"));
            return rest_.empty() || word == "ago";
        }
        const auto* unit = unit_named(word);
        if (unit == nullptr) return false;
        rest_.remove_prefix(size);
        add(*count, *unit);
        return true;
    }

    // hh:mm[:ss[.ffffff]]; mm:ss.fff with a fraction behind two parts.
    bool read_clock(const written_number& first) {
        double parts[] = {std::fabs(first.value), 0, 0};
        int count = 1;
        while (rest_.starts_with(':') && count < 3) {
            rest_.remove_prefix(1);
            const auto next = take_number();
            if (!next || next->is_negative) return false;
            parts[count++] = next->value;
        }
        if (count == 2 && parts[1] != std::floor(parts[1])) {
            parts[2] = parts[1];
            parts[1] = parts[0];
            parts[0] = 0;
        }
        if (parts[1] >= 60 || parts[2] > 60) return false;
        const auto time = (parts[0] * 3600 + parts[1] * 60) * second_us + std::rint(parts[2] * 1e6);
        time_us_ += first.is_negative ? -time : time;
        return true;
    }

    // What is left of a month is days, what is left of a day is time.
    void add(const written_number& count, const interval_unit& unit) {
        const auto whole = std::trunc(count.value);
        const auto fraction = count.value - whole;
        if (unit.months > 0) {
            const auto months = count.value * unit.months;
            months_ += unit.months > 1 ? std::rint(months) : whole;
            if (unit.months == 1) add_days(fraction * 30);
        } else if (unit.days > 0) {
            days_ += whole * unit.days;
            add_days(fraction * unit.days);
        } else {
            time_us_ += std::rint(count.value * static_cast<double>(unit.microseconds));
        }
    }
    void add_days(double days) {
        const auto whole = std::trunc(days);
        days_ += whole;
        time_us_ += std::rint((days - whole) * static_cast<double>(day_us));
    }

    std::optional<datum> finished() const {
        constexpr double most = std::numeric_limits<std::int32_t>::max();
        constexpr double longest = 9.2233720368547e18;
        if (std::fabs(months_) > most || std::fabs(days_) > most || std::fabs(time_us_) > longest)
            return std::nullopt;
        return interval_datum(static_cast<std::int32_t>(months_), static_cast<std::int32_t>(days_),
                              static_cast<std::int64_t>(time_us_));
    }

    std::string_view rest_;
    double months_ = 0;
    double days_ = 0;
    double time_us_ = 0;
};

}  // namespace

std::optional<datum> read_interval(std::string_view text) {
    const auto begin = std::min(text.find_first_not_of(" \t\n\r"), text.size());
    text.remove_prefix(begin);
    while (text.ends_with(' '))
        text.remove_suffix(1);
    interval_reader reader(text);
    return text.starts_with('P') ? reader.read_iso() : reader.read();
}

}  // namespace weir::transforms::sql
