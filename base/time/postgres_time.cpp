#include "base/time/postgres_time.hpp"

#include <algorithm>
#include <charconv>
#include <cstring>

#include "base/text/ascii.hpp"
#include "base/time/calendar.hpp"

namespace weir::base {
namespace {

constexpr std::int64_t second_us = 1'000'000;
constexpr std::int64_t day_us = 86'400 * second_us;

// Reads from the front of a text; each read says whether it could.
class time_reader {
  public:
    explicit time_reader(std::string_view text) : at_(text.data()), end_(at_ + text.size()) {}

    bool is_done() const { return at_ == end_; }
    bool is(char what) const { return at_ != end_ && *at_ == what; }
    bool take(char what) {
        if (!is(what)) return false;
        ++at_;
        return true;
    }
    bool take(std::string_view what) {
        if (!std::string_view(at_, end_).starts_with(what)) return false;
        at_ += what.size();
        return true;
    }
    // A number of `min` to `max` digits; more are left.
    bool number(int min, int max, std::int64_t& out) {
        const char* const begin = at_;
        out = 0;
        while (at_ != end_ && at_ - begin < max && is_digit(*at_))
            out = out * 10 + (*at_++ - '0');
        return at_ - begin >= min;
    }
    std::string_view rest() const { return {at_, end_}; }

  private:
    const char* at_;
    const char* end_;
};

// A year of up to seven digits, as Postgres has them.
bool read_date(time_reader& from, std::int64_t& year, std::int64_t& month, std::int64_t& day) {
    return from.number(4, 7, year) && from.take('-') && from.number(2, 2, month) &&
           from.take('-') && from.number(2, 2, day) && month >= 1 && month <= 12 && day >= 1 &&
           day <= 31;
}

bool read_fraction(time_reader& from, std::int64_t& us) {
    us = 0;
    if (!from.take('.')) return true;
    const auto before = from.rest().size();
    if (!from.number(1, 6, us)) return false;
    for (auto digits = before - from.rest().size(); digits < 6; ++digits)
        us *= 10;
    return true;
}

bool read_time(time_reader& from, std::int64_t& us) {
    std::int64_t hour = 0;
    std::int64_t minute = 0;
    std::int64_t second = 0;
    std::int64_t fraction = 0;
    if (!from.number(2, 2, hour) || !from.take(':') || !from.number(2, 2, minute) ||
        !from.take(':') || !from.number(2, 2, second) || !read_fraction(from, fraction))
        return false;
    us = ((hour * 60 + minute) * 60 + second) * second_us + fraction;
    return minute < 60 && second <= 60 && us <= day_us;
}

// "+02", "-03:30", "+00:19:32"
bool read_offset(time_reader& from, std::int64_t& seconds) {
    seconds = 0;
    const bool west = from.is('-');
    if (!west && !from.is('+')) return true;
    from.take(west ? '-' : '+');
    std::int64_t unit = 3600;
    do {
        std::int64_t part = 0;
        if (unit == 0 || !from.number(2, 2, part)) return false;
        seconds += part * unit;
        unit /= 60;
    } while (from.take(':'));
    if (west) seconds = -seconds;
    return true;
}

// The end " BC", and nothing else; years count down from 1 BC, which is 0.
bool read_era(time_reader& from, std::int64_t& year) {
    if (from.take(" BC")) year = 1 - year;
    return from.is_done();
}

bool read_iso_time(time_reader& from, std::int64_t& us) {
    std::int64_t hour = 0;
    std::int64_t minute = 0;
    std::int64_t second = 0;
    if (!from.number(2, 2, hour) || !from.take(':') || !from.number(2, 2, minute)) return false;
    if (from.take(':') && !from.number(2, 2, second)) return false;
    us = ((hour * 60 + minute) * 60 + second) * second_us;
    if (from.take('.') || from.take(',')) {
        std::int64_t digit = 0;
        std::int64_t unit = second_us;
        for (; from.number(1, 1, digit); unit /= 10)
            us += unit == 1 ? digit / 5 : digit * (unit / 10);
        if (unit == second_us) return false;
    }
    return minute < 60 && second <= 60 && us <= day_us + second_us;
}

bool read_iso_offset(time_reader& from, std::int64_t& seconds) {
    if (from.rest().starts_with(" +") || from.rest().starts_with(" -")) from.take(' ');
    const bool is_west = from.is('-');
    if (!from.take('+') && !from.take('-')) {
        (void)(from.take('Z') || from.take('z') || from.take(" UTC"));
        return true;
    }
    std::int64_t part = 0;
    if (!from.number(2, 2, part) || part > 23) return false;
    seconds = part * 3600;
    for (const std::int64_t unit : {60, 1}) {
        const bool has_colon = from.take(':');
        if (!has_colon && (from.is_done() || from.is(' '))) break;
        if (!from.number(2, 2, part) || part > 59) return false;
        seconds += part * unit;
    }
    if (is_west) seconds = -seconds;
    return true;
}

char* write_two(std::int64_t number, char* out) {
    out[0] = static_cast<char>('0' + number / 10 % 10);
    out[1] = static_cast<char>('0' + number % 10);
    return out + 2;
}

char* write_number(std::int64_t number, char* out) {
    return std::to_chars(out, out + 24, number).ptr;
}

// The point and `digits` of microseconds, or as many as are needed.
char* write_fraction(std::int64_t us, int digits, char* out) {
    if (us == 0 && digits <= 0) return out;
    char text[6];
    for (int index = 5; index >= 0; --index, us /= 10)
        text[index] = static_cast<char>('0' + us % 10);
    int count = digits < 0 ? 6 : digits;
    while (digits < 0 && count > 0 && text[count - 1] == '0')
        --count;
    *out++ = '.';
    std::memcpy(out, text, static_cast<std::size_t>(count));
    return out + count;
}

}  // namespace

std::optional<std::int64_t> infinity_of(std::string_view text) {
    if (text == "infinity") return infinite;
    if (text == "-infinity") return minus_infinite;
    return std::nullopt;
}

std::optional<std::int64_t> parse_date(std::string_view text) {
    if (const auto infinity = infinity_of(text)) return infinity;
    time_reader from(text);
    std::int64_t year = 0;
    std::int64_t month = 0;
    std::int64_t day = 0;
    if (!read_date(from, year, month, day) || !read_era(from, year)) return std::nullopt;
    return days_of_date(year, month, day);
}

std::optional<std::int64_t> parse_time(std::string_view text) {
    time_reader from(text);
    std::int64_t us = 0;
    if (!read_time(from, us) || !from.is_done()) return std::nullopt;
    return us;
}

std::optional<zoned_time> parse_zoned_time(std::string_view text) {
    time_reader from(text);
    zoned_time out;
    if (!read_time(from, out.local_us) || !read_offset(from, out.offset_s) || !from.is_done())
        return std::nullopt;
    return out;
}

std::optional<std::int64_t> parse_timestamp(std::string_view text) {
    if (const auto infinity = infinity_of(text)) return infinity;
    time_reader from(text);
    std::int64_t year = 0;
    std::int64_t month = 0;
    std::int64_t day = 0;
    std::int64_t us = 0;
    std::int64_t offset = 0;
    if (!read_date(from, year, month, day)) return std::nullopt;
    // A default may be a date alone.
    if (from.take(' ') && !from.is('B') && (!read_time(from, us) || !read_offset(from, offset)))
        return std::nullopt;
    if (from.is('B') ? !from.take("BC") : false) return std::nullopt;
    if (!read_era(from, year)) return std::nullopt;
    const auto days = days_of_date(year, month, day);
    // Postgres counts from 2000, so its last 30 years do not fit.
    if (days < -106'000'000 || days > 106'751'981) return std::nullopt;
    return days * day_us + us - offset * second_us;
}

std::optional<day_and_time> parse_iso_moment(std::string_view text) {
    time_reader from(text);
    const bool is_negative = from.take('-');
    if (!is_negative) from.take('+');
    std::int64_t year = 0;
    std::int64_t month = 0;
    std::int64_t day = 0;
    if (!read_date(from, year, month, day)) return std::nullopt;
    if (is_negative) year = -year;
    day_and_time out;
    const bool has_time = from.rest() != " BC" && (from.take('T') || from.take(' '));
    if (has_time && !read_iso_time(from, out.local_us)) return std::nullopt;
    if (!read_iso_offset(from, out.offset_s) || !read_era(from, year)) return std::nullopt;
    if (day > 28 && !is_date(year, month, day)) return std::nullopt;
    out.days = days_of_date(year, month, day);
    return out;
}

std::optional<interval> parse_iso_interval(std::string_view text) {
    time_reader from(text);
    const auto part = [&](std::int64_t& number, std::string_view unit) {
        const bool is_negative = from.take('-');
        std::int64_t fraction = 0;
        if (!from.number(1, unit == "S" ? 2 : 10, number)) return false;
        if (unit == "S" && !read_fraction(from, fraction)) return false;
        if (unit == "S") number = number * second_us + fraction;
        if (is_negative) number = -number;
        return from.take(unit);
    };
    interval out;
    std::int64_t hours = 0;
    std::int64_t minutes = 0;
    const bool is_read = from.take('P') && part(out.years, "Y") && part(out.months, "M") &&
                         part(out.days, "DT") && part(hours, "H") && part(minutes, "M") &&
                         part(out.us, "S") && from.is_done();
    std::int64_t whole_us = 0;
    if (!is_read || __builtin_mul_overflow(hours * 60 + minutes, 60 * second_us, &whole_us) ||
        __builtin_add_overflow(out.us, whole_us, &out.us))
        return std::nullopt;
    return out;
}

std::optional<interval> parse_interval(std::string_view text) {
    interval out;
    time_reader from(text);
    while (!from.is_done()) {
        const bool negative = from.take('-');
        if (!negative) from.take('+');
        std::int64_t number = 0;
        if (!from.number(1, 12, number)) return std::nullopt;
        if (from.take(':')) {
            std::int64_t minute = 0;
            std::int64_t second = 0;
            std::int64_t fraction = 0;
            const bool read = from.number(2, 2, minute) && from.take(':') &&
                              from.number(2, 2, second) && read_fraction(from, fraction);
            if (!read || number > 2'562'047'788) return std::nullopt;
            out.us = ((number * 60 + minute) * 60 + second) * second_us;
            if (__builtin_add_overflow(out.us, fraction, &out.us)) return std::nullopt;
            if (negative) out.us = -out.us;
            break;
        }
        if (negative) number = -number;
        if (!from.take(' ')) return std::nullopt;
        if (from.take("year")) {
            out.years = number;
        } else if (from.take("mon")) {
            out.months = number;
        } else if (from.take("day")) {
            out.days = number;
        } else {
            return std::nullopt;
        }
        from.take('s');
        if (!from.take(' ') && !from.is_done()) return std::nullopt;
    }
    if (!from.is_done() || text.empty()) return std::nullopt;
    return out;
}

std::optional<std::int64_t> interval_us(const interval& of) {
    constexpr std::int64_t month_us = 2'629'800 * second_us;
    std::int64_t months = 0;
    std::int64_t days = 0;
    std::int64_t out = 0;
    if (__builtin_mul_overflow(of.years * 12 + of.months, month_us, &months) ||
        __builtin_mul_overflow(of.days, day_us, &days) ||
        __builtin_add_overflow(months, days, &out) || __builtin_add_overflow(out, of.us, &out))
        return std::nullopt;
    return out;
}

char* write_iso_date(std::int64_t days, char* out) {
    auto [year, month, day] = date_of_days(days);
    if (year < 0) {
        *out++ = '-';
        year = -year;
    } else if (year > 9999) {
        *out++ = '+';
    }
    if (year > 9999) {
        out = write_number(year, out);
    } else {
        out = write_two(year % 100, write_two(year / 100, out));
    }
    *out++ = '-';
    out = write_two(month, out);
    *out++ = '-';
    return write_two(day, out);
}

char* write_iso_time(std::int64_t us, int digits, char* out) {
    const auto seconds = us / second_us;
    out = write_two(seconds / 3600, out);
    *out++ = ':';
    out = write_two(seconds / 60 % 60, out);
    *out++ = ':';
    out = write_two(seconds % 60, out);
    return write_fraction(us % second_us, digits, out);
}

char* write_iso_timestamp(std::int64_t us, int digits, char* out) {
    const auto days = floor_divide(us, day_us);
    out = write_iso_date(days, out);
    *out++ = 'T';
    return write_iso_time(us - days * day_us, digits, out);
}

// Each part has its sign, as PGInterval's parts have.
char* write_iso_interval(const interval& of, char* out) {
    const auto part = [&out](std::int64_t number, char unit) {
        out = write_number(number, out);
        *out++ = unit;
    };
    *out++ = 'P';
    part(of.years, 'Y');
    part(of.months, 'M');
    part(of.days, 'D');
    *out++ = 'T';
    const auto seconds = of.us / second_us;
    part(seconds / 3600, 'H');
    part(seconds / 60 % 60, 'M');
    const auto fraction = of.us % second_us;
    if (fraction < 0 && seconds % 60 == 0) *out++ = '-';
    out = write_number(seconds % 60, out);
    out = write_fraction(fraction < 0 ? -fraction : fraction, -1, out);
    *out++ = 'S';
    return out;
}

// A positive part after a negative one has a plus sign.
char* write_interval(const interval& of, char* out) {
    char* const begin = out;
    bool follows_negative = false;
    const auto start = [&](std::int64_t number) {
        if (out != begin) *out++ = ' ';
        if (number > 0 && follows_negative) *out++ = '+';
        follows_negative = number < 0;
    };
    const std::pair<std::int64_t, std::string_view> parts[] = {
        {of.years, " year"}, {of.months, " mon"}, {of.days, " day"}};
    for (const auto& [number, unit] : parts) {
        if (number == 0) continue;
        start(number);
        out = std::ranges::copy(unit, write_number(number, out)).out;
        if (number != 1) *out++ = 's';
    }
    if (of.us == 0 && out != begin) return out;
    start(of.us);
    if (of.us < 0) *out++ = '-';
    constexpr auto hour_us = 3600 * second_us;
    const auto hours = std::abs(of.us / hour_us);
    if (hours >= 100) out = write_number(hours / 100, out);
    char* const end = write_iso_time(std::abs(of.us % hour_us), -1, out);
    write_two(hours, out);
    return end;
}

}  // namespace weir::base
