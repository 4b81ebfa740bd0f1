// Reads intervals in Postgres's own format, in that of the SQL standard, and in ISO 8601. Pure.
#include <charconv>
#include <cmath>
#include <utility>

#include "transforms/sql/values/moment.hpp"
#include "transforms/sql/values/time_tokens.hpp"

namespace weir::transforms::sql {
namespace {

// Both parts have the same sign.
struct unit_count {
    __int128 whole = 0;
    double fraction = 0;
};

// The sum of the parts of an interval. A step that leaves the range returns false.
class interval_sum {
  public:
    // A fraction of a year is rounded to months. That of a month or week becomes days and time.
    bool add(unit_count count, time_field unit) {
        using enum time_field;
        switch (unit) {
            case microseconds:
                return add_time(count, 1);
            case milliseconds:
                return add_time(count, 1000);
            case second:
                return add_time(count, second_us);
            case minute:
                return add_time(count, 60 * second_us);
            case hour:
                return add_time(count, hour_us);
            case day:
                return add_days(count, 1);
            case week:
                return add_days(count, 7);
            case month:
                return add_to(months_, count.whole) && add_days({0, count.fraction}, 30);
            case year:
                return add_years(count, 1);
            case decade:
                return add_years(count, 10);
            case century:
                return add_years(count, 100);
            case millennium:
                return add_years(count, 1000);
            default:
                return false;
        }
    }

    // As in Postgres, a clock replaces the time that the parts to its right have added.
    bool set_time(__int128 time_us) {
        time_us_ = 0;
        return add_time({time_us, 0}, 1);
    }

    std::optional<datum> total(int sign = 1) const {
        std::int32_t months = 0;
        std::int32_t days = 0;
        std::int64_t time_us = 0;
        const bool overflows =
            __builtin_mul_overflow(std::int64_t{years_} * 12 + months_, sign, &months) ||
            __builtin_mul_overflow(days_, sign, &days) ||
            __builtin_mul_overflow(time_us_, sign, &time_us);
        return overflows ? std::nullopt : std::optional(interval_datum(months, days, time_us));
    }

  private:
    template <class Integer>
    static bool add_to(Integer& sum, __int128 value) {
        return value == static_cast<Integer>(value) &&
               !__builtin_add_overflow(sum, static_cast<Integer>(value), &sum);
    }
    bool add_time(unit_count count, std::int64_t unit_us) {
        const auto exact = count.fraction * static_cast<double>(unit_us);
        const auto rounded = std::trunc(exact) + std::rint(exact - std::trunc(exact));
        return add_to(time_us_, count.whole * unit_us) && add_to(time_us_, std::llrint(rounded));
    }
    bool add_days(unit_count count, int unit_days) {
        const auto days = count.fraction * unit_days;
        return add_to(days_, count.whole * unit_days) && add_to(days_, static_cast<int>(days)) &&
               add_time({0, days - std::trunc(days)}, day_us);
    }
    bool add_years(unit_count count, int unit_years) {
        return add_to(years_, count.whole * unit_years) &&
               add_to(months_, std::llrint(count.fraction * unit_years * 12));
    }

    std::int32_t years_ = 0;
    std::int32_t months_ = 0;
    std::int32_t days_ = 0;
    std::int64_t time_us_ = 0;
};

// ---- 1 year 2 days 03:04:05 ago ----------------------------------------------------------------

// Reads from right to left, because a unit follows its number.
class interval_reader {
  public:
    explicit interval_reader(std::int64_t qualifier)
        : unit_(smallest_field(qualifier)), is_minute_to_second_(qualifier == minute_to_second) {}

    std::optional<datum> read(std::span<const time_token> tokens) {
        for (auto index = tokens.size(); index-- > 0;) {
            const auto& each = tokens[index];
            const bool is_read = each.is == time_token::shape::word    ? read_word(each)
                                 : each.is == time_token::shape::clock ? read_time(each)
                                                                       : read_count(each);
            if (!is_read) return std::nullopt;
        }
        return seen_ == 0 || lacks_number_ ? std::nullopt : sum_.total(is_ago_ ? -1 : 1);
    }

  private:
    // Each unit may occur once.
    bool claim(time_field first, time_field last) {
        const auto units = (2U << std::to_underlying(last)) - (1U << std::to_underlying(first));
        return (std::exchange(seen_, seen_ | units) & units) == 0;
    }

    bool read_word(const time_token& token) {
        if (token.sign != '\0' || lacks_number_) return false;
        unit_ = time_field_named(token.text);
        lacks_number_ = unit_ != time_field::none;
        if (lacks_number_) return true;
        return base::equals_ignoring_case(token.text, "ago") && !std::exchange(is_ago_, true);
    }

    // A number in front of a clock counts days.
    bool read_time(const time_token& token) {
        const auto parts = read_clock(token.text, is_minute_to_second_);
        unit_ = time_field::day;
        lacks_number_ = false;
        return parts && claim(time_field::microseconds, time_field::hour) &&
               sum_.set_time(token.sign == '-' ? -parts->total_us() : parts->total_us());
    }

    bool read_count(const time_token& token) {
        auto text = token.text;
        unit_count count;
        for (const char each : take_digit_run(text))
            count.whole = std::min(count.whole * 10 + (each - '0'), __int128{1} << 64);
        if (skip_prefix(text, '-')) {
            // Years and months: 1-2
            const auto months = value_of_digits(take_digit_run(text));
            if (months > 11) return false;
            count.whole = count.whole * 12 + months;
            unit_ = time_field::month;
        } else if (skip_prefix(text, '.')) {
            count.fraction = value_of_fraction(take_digit_run(text));
        }
        if (token.sign == '-') count = {-count.whole, -count.fraction};
        const auto unit = unit_;
        const bool includes_smaller = unit == time_field::second && count.fraction != 0;
        if (unit == time_field::hour) unit_ = time_field::day;
        lacks_number_ = false;
        return text.empty() && sum_.add(count, unit) &&
               claim(includes_smaller ? time_field::microseconds : unit, unit);
    }

    static constexpr std::int64_t minute_to_second = 1 << 11 | 1 << 12;

    time_field unit_;  // of the next number
    bool is_minute_to_second_;
    interval_sum sum_;
    unsigned seen_ = 0;
    bool lacks_number_ = false;
    bool is_ago_ = false;
};

// ---- ISO 8601 ----------------------------------------------------------------------------------

std::optional<unit_count> take_iso_count(std::string_view& text) {
    double value = 0;
    const auto read = std::from_chars(text.data(), text.data() + text.size(), value);
    if (read.ec != std::errc() || !(std::fabs(value) <= 1e15)) return std::nullopt;
    text = {read.ptr, text.data() + text.size()};
    return unit_count{static_cast<std::int64_t>(value), value - std::trunc(value)};
}

// The date or the time of an interval.
struct iso_half {
    std::string_view letters;
    std::array<time_field, 4> units;  // of the letters
    char separator;
    std::size_t compact_size;
};

// 1Y2M3D, 0001-02-03 or 00010203
bool read_iso_half(std::string_view text, const iso_half& half, interval_sum& into) {
    if (text.size() == half.compact_size && std::ranges::all_of(text, base::is_digit)) {
        const auto value = value_of_digits(text);
        return into.add({value / 10'000, 0}, half.units[0]) &&
               into.add({value / 100 % 100, 0}, half.units[1]) &&
               into.add({value % 100, 0}, half.units[2]);
    }
    const bool has_letters = text.find_first_of(half.letters) != text.npos;
    // Postgres has a rule of its own for a compact form with a sign or a fraction.
    auto digits = text.substr(text.starts_with('-') ? 1 : 0);
    if (!has_letters && !digits.contains(half.separator) &&
        take_digit_run(digits).size() == half.compact_size)
        return false;
    for (std::size_t index = 0; !text.empty(); ++index) {
        const auto count = take_iso_count(text);
        if (!count) return false;
        auto place = index;
        if (has_letters) {
            place = text.empty() ? text.npos : half.letters.find(text[0]);
            if (place == text.npos) return false;
            text.remove_prefix(1);
        } else if (!text.empty()) {
            if (index == 2 || !skip_prefix(text, half.separator) || text.empty()) return false;
        }
        if (!into.add(*count, half.units[place])) return false;
    }
    return true;
}

std::optional<datum> read_iso_interval(std::string_view text) {
    using enum time_field;
    const auto mark = std::min(text.find('T'), text.size());
    const auto time = text.substr(std::min(mark + 1, text.size()));
    interval_sum sum;
    const bool is_read =
        !text.empty() &&
        read_iso_half(text.substr(0, mark), {"YMDW", {year, month, day, week}, '-', 8}, sum) &&
        read_iso_half(time, {"HMS", {hour, minute, second, none}, ':', 6}, sum);
    return is_read ? sum.total() : std::nullopt;
}

}  // namespace

std::optional<datum> read_interval(std::string_view text, std::int64_t qualifier) {
    if (skip_prefix(text, 'P')) return read_iso_interval(text);
    time_token_buffer buffer;
    return interval_reader(qualifier).read(split_time_text(text, buffer));
}

}  // namespace weir::transforms::sql
