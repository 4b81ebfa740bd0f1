// Reads dates, times and timestamps by the rules in appendix B.1 of Postgres's manual, with the
// DateStyle "ISO, MDY". A text may give each part only once.
#include <cmath>

#include "transforms/sql/values/moment.hpp"
#include "transforms/sql/values/time_tokens.hpp"
#include "transforms/sql/values/zone.hpp"

namespace weir::transforms::sql {
namespace {

class moment_reader {
  public:
    moment_reader(std::int64_t now_us, bool wants_time)
        : now_us_(now_us), wants_time_(wants_time) {}

    std::expected<moment_text, moment_error> read(std::string_view text) {
        time_token_buffer buffer;
        rest_ = split_time_text(text, buffer);
        while (!rest_.empty() && !wrong_)
            read_token(take());
        if (!wrong_) finish();
        if (wrong_) return std::unexpected(*wrong_);
        return out_;
    }

  private:
    using shape = time_token::shape;
    enum part : unsigned {
        year = 1,
        month = 2,
        day = 4,
        date = year | month | day,
        clock = 8,
        zone = 16,
        half_of_day = 32,
        era = 64,
        weekday = 128
    };

    void fail(moment_error how = moment_error::syntax) {
        if (!wrong_) wrong_ = how;
    }
    void claim(unsigned parts) {
        if ((seen_ & parts) != 0) fail();
        seen_ |= parts;
    }
    bool has(unsigned parts) const { return (seen_ & parts) == parts; }
    const time_token& take() {
        const auto& out = rest_.front();
        rest_ = rest_.subspan(1);
        return out;
    }

    void read_token(const time_token& token) {
        if (token.sign != '\0' && token.is != shape::word)
            return read_zone_offset(token.sign, token.text);
        switch (token.is) {
            case shape::number:
                return read_number_token(token.text);
            case shape::clock:
                return read_time(token.text);
            case shape::compound:
                return read_compound(token.text);
            case shape::word:
                return read_word(token);
        }
    }

    // ---- dates

    void set_year(std::string_view digits) {
        claim(year);
        year_ = value_of_digits(digits);
        has_short_year_ = digits.size() <= 2;
    }
    void set_day_number(std::int64_t days) {
        claim(date);
        day_number_ = days;
    }

    // The parts that are already known decide what the number means.
    void read_date_number(std::string_view digits, bool has_month_name) {
        const auto value = value_of_digits(digits);
        const auto known = seen_ & date;
        const bool is_long = digits.size() >= 3;
        if (known == year && digits.size() == 3 && value >= 1 && value <= 366) {
            claim(month | day);
            day_of_year_ = value;
        } else if (known == (month | day) ||
                   (is_long && (known == 0 || (known == month && has_month_name)))) {
            set_year(digits);
        } else if (known == 0 || known == year || known == day) {
            claim(month);
            month_ = value;
        } else {
            claim(day);
            day_ = value;
        }
    }

    // 2026-01-31, 1/31/26, 31-Jan-2026, 2026.031
    void read_date(std::string_view text) {
        // Only a zone or a weekday may come before a date of this form.
        if ((seen_ & ~(date | zone)) != 0 && !has(weekday)) return fail();
        std::array<std::string_view, 3> numbers;
        std::size_t count = 0;
        bool has_month_name = false;
        while (!text.empty()) {
            if (base::is_digit(text[0])) {
                if (count == numbers.size()) return fail();
                numbers[count++] = take_digit_run(text);
            } else {
                const std::string_view name(text.begin(),
                                            std::ranges::find_if_not(text, base::is_letter));
                text.remove_prefix(name.size());
                claim(month);
                month_ = month_named(name);
                if (month_ == 0) return fail();
                has_month_name = true;
            }
            if (!text.empty() && base::is_alphanumeric(text[0])) return fail();
            if (!text.empty()) text.remove_prefix(1);
        }
        for (std::size_t index = 0; index < count; ++index)
            read_date_number(numbers[index], has_month_name);
        if (!has(date)) fail();
    }

    // In "8 January 1999" the 8 was taken for the month.
    void read_month_name(int number) {
        const bool was_day = has(month) && !has_month_name_ && month_ >= 1 && month_ <= 31;
        claim(was_day ? day : month);
        if (was_day) day_ = month_;
        month_ = number;
        has_month_name_ = true;
    }

    void read_number_token(std::string_view text) {
        const bool has_point = text.contains('.');
        if (wants_time_) return read_compact_time(text);
        if (has_point && (seen_ & date) == 0) return read_date(text);
        if (has_point || has(date)) return read_compact_time(text);
        if (text.size() < 6) return read_date_number(text, has_month_name_);
        if (has(clock) && (seen_ & date) != 0) return read_date_number(text, has_month_name_);
        // 20260131, 260131
        set_year(text.substr(0, text.size() - 4));
        claim(month | day);
        month_ = value_of_digits(text.substr(text.size() - 4, 2));
        day_ = value_of_digits(text.substr(text.size() - 2));
    }

    // J2451187, J2451187.5, J2451187-08
    void read_julian_day(std::string_view text) {
        const auto digits = take_digit_run(text);
        if (digits.empty()) return fail();
        set_day_number(first_day + value_of_digits(digits));
        if (text.empty()) return;
        claim(clock);
        if (skip_prefix(text, '-')) return read_zone_offset('-', text);
        if (!skip_prefix(text, '.')) return fail();
        out_.time_us = static_cast<std::int64_t>(value_of_fraction(take_digit_run(text)) * day_us);
        if (!text.empty()) fail();
    }

    // ---- times and zones

    void set_time(const clock_parts& parts) {
        claim(clock);
        if (parts.minutes > 59 || parts.seconds > 60 || parts.total_us() > day_us)
            return fail(moment_error::range);
        hour_ = parts.hours;
        out_.time_us = static_cast<std::int64_t>(parts.total_us());
    }

    void read_time(std::string_view text) {
        auto parts = read_clock(text);
        if (!parts) return fail(parts.error());
        // ISO 8601 allows a comma before the fraction, which Python and log4j write.
        const auto* end = text.data() + text.size();
        const bool has_comma = has(year) && !rest_.empty() && rest_[0].text.data() == end + 1 &&
                               *end == ',' && base::is_digit(end[1]) && !text.contains('.');
        if (has_comma) {
            auto behind = take().text;
            parts->fraction_us = microseconds_of_fraction(take_digit_run(behind));
            read_attached_offset(behind);
        }
        set_time(*parts);
    }

    // 0405, 040506, 040506.789, 040506-08
    void read_compact_time(std::string_view text) {
        const auto digits = take_digit_run(text);
        if (digits.size() != 4 && digits.size() != 6) return fail();
        const bool has_fraction = skip_prefix(text, '.');
        set_time({value_of_digits(digits.substr(0, 2)), value_of_digits(digits.substr(2, 2)),
                  value_of_digits(digits.substr(4)),
                  has_fraction ? microseconds_of_fraction(take_digit_run(text)) : 0});
        read_attached_offset(text);
    }

    // A minus directly behind digits does not start a new token. Its minutes can.
    void read_attached_offset(std::string_view text) {
        if (text.empty()) return;
        if (!skip_prefix(text, '-')) return fail();
        const auto* end = text.data() + text.size();
        if (!rest_.empty() && rest_[0].text.data() == end + 1 && *end == ':')
            text = {text.data(), text.size() + 1 + take().text.size()};
        read_zone_offset('-', text);
    }

    void read_zone_offset(char sign, std::string_view digits) {
        claim(zone);
        const auto seconds = read_offset(digits);
        if (!seconds) return fail(moment_error::zone);
        zone_.offset_s = sign == '-' ? -*seconds : *seconds;
    }

    void read_zone_name(std::string_view name) {
        claim(zone);
        auto found = zone_named(name);
        if (!found) return fail(has(clock) ? moment_error::zone : moment_error::syntax);
        zone_ = std::move(*found);
        has_zone_of_place_ =
            zone_.rules && name.size() > 3 && name.find_first_of("+-") == name.npos;
    }

    void read_compound(std::string_view text) {
        // A time may have a date in front of it.
        const bool has_time_behind =
            !rest_.empty() && (rest_[0].is == shape::clock || rest_[0].text == "T");
        const bool is_date = wants_time_ ? seen_ == 0 && has_time_behind : !has(month | day);
        if (is_date) return read_date(text);
        if (base::is_digit(text[0])) return read_compact_time(text);
        read_zone_name(text);
    }

    // ---- words

    void read_word(const time_token& token) {
        const auto word = token.text;
        const auto is = [word](std::string_view wanted) {
            return word.size() == wanted.size() && base::equals_ignoring_case(word, wanted);
        };
        const bool has_next = !rest_.empty() && rest_[0].sign == '\0';
        if (is("infinity") && token.sign != '+') {
            claim(~0U);
            day_number_ = token.sign == '-' ? minus_infinity : infinity;
        } else if (token.sign != '\0') {
            fail();
        } else if (is("t")) {
            if (!has_next || !(wants_time_ || has(date))) return fail();
            if (rest_[0].is != shape::clock) read_compact_time(take().text);
        } else if (is("z")) {
            claim(zone);
        } else if (is("am") || is("pm")) {
            claim(half_of_day);
            is_afternoon_ = is("pm");
        } else if (is("ad") || is("bc")) {
            claim(era);
            is_before_christ_ = is("bc");
        } else if (is("j") || is("jd") || is("julian")) {
            has_next ? read_julian_day(take().text) : fail();
        } else if (const int number = month_named(word); number > 0) {
            wants_time_ ? fail() : read_month_name(number);
        } else if (is_day_name(word)) {
            wants_time_ ? fail() : claim(weekday);
        } else if (!is("at") && !is("on") && !read_special_word(base::lower(word))) {
            read_zone_name(word);
        }
    }

    bool read_special_word(std::string_view word) {
        const auto now = split_moment(now_us_);
        if (word == "now") {
            set_day_number(now.days);
            claim(clock | zone | half_of_day);
            out_.time_us = now.time_us;
        } else if (word == "allballs") {
            claim(clock | zone);
        } else if (word == "epoch" && !wants_time_) {
            claim(~0U);
            day_number_ = 0;
        } else if (word == "today" || word == "tomorrow" || word == "yesterday") {
            set_day_number(now.days + (word == "tomorrow" ? 1 : word == "yesterday" ? -1 : 0));
        } else {
            return false;
        }
        return true;
    }

    // ---- the result

    void finish_date() {
        if (day_number_) {
            out_.days = *day_number_;
            if (!is_endless(out_.days) && out_.days > end_of_days) fail(moment_error::range);
            return;
        }
        if (has_short_year_ && !is_before_christ_) year_ += year_ < 70 ? 2000 : 1900;
        constexpr std::int64_t year_max = 6'000'000;
        if (year_ <= 0 || year_ > year_max) return fail(moment_error::range);
        if (is_before_christ_) year_ = 1 - year_;
        if (day_of_year_ == 0 && !base::is_date(year_, month_, day_))
            return fail(moment_error::range);
        out_.days = day_of_year_ > 0 ? base::days_of_date(year_, 1, day_of_year_)
                                     : base::days_of_date(year_, month_, day_);
    }

    void finish() {
        if (!has(wants_time_ ? clock : date)) return fail();
        if (has(date)) finish_date();
        if (wrong_ || is_endless(out_.days)) return wants_time_ ? fail() : void();
        if (is_afternoon_) {
            if (hour_ > 12) return fail(moment_error::range);
            out_.time_us += ((*is_afternoon_ ? 12 : 0) - (hour_ == 12 ? 12 : 0)) * hour_us;
        }
        // The offset of a place depends on the date.
        if (has_zone_of_place_ && !has(date)) return fail();
        out_.offset_s = zone_.offset_of_local(out_.days * 86'400 + out_.time_us / second_us);
    }

    std::int64_t now_us_;
    bool wants_time_;
    std::span<const time_token> rest_;
    moment_text out_;
    std::optional<moment_error> wrong_;
    unsigned seen_ = 0;
    std::int64_t year_ = 0;
    std::int64_t month_ = 0;
    std::int64_t day_ = 0;
    std::int64_t day_of_year_ = 0;
    std::int64_t hour_ = 0;
    std::optional<std::int64_t> day_number_;  // instead of the year, month and day
    std::optional<bool> is_afternoon_;
    named_zone zone_;
    bool has_zone_of_place_ = false;
    bool has_month_name_ = false;
    bool has_short_year_ = false;
    bool is_before_christ_ = false;
};

// A faster way for the form that most records have: 2026-01-31[T12:00:00[.5][Z|+02:00]]. It leaves
// every other text and every error to moment_reader.
std::optional<moment_text> read_iso_moment(std::string_view text) {
    bool fits = true;
    const auto pair_at = [&](std::size_t at) {
        fits = fits && base::is_digit(text[at]) && base::is_digit(text[at + 1]);
        return (text[at] - '0') * 10 + (text[at + 1] - '0');
    };
    if (text.size() < 10 || text[4] != '-' || text[7] != '-') return std::nullopt;
    const int year = pair_at(0) * 100 + pair_at(2);
    const int month = pair_at(5);
    const int day = pair_at(8);
    if (!fits || year == 0 || !base::is_date(year, month, day)) return std::nullopt;
    moment_text out{.days = base::days_of_date(year, month, day)};
    if (text.size() == 10) return out;
    if (text.size() < 19 || (text[10] != 'T' && text[10] != ' ')) return std::nullopt;
    const int hour = pair_at(11);
    const int minute = pair_at(14);
    const int second = pair_at(17);
    if (!fits || text[13] != ':' || text[16] != ':' || hour > 23 || minute > 59 || second > 59)
        return std::nullopt;
    out.time_us = ((hour * 60 + minute) * 60 + second) * second_us;
    text.remove_prefix(19);
    if (skip_prefix(text, '.')) out.time_us += microseconds_of_fraction(take_digit_run(text));
    if (text.empty() || text == "Z") return out;
    const bool is_west = skip_prefix(text, '-');
    const auto offset_s = is_west || skip_prefix(text, '+') ? read_offset(text) : std::nullopt;
    if (!offset_s) return std::nullopt;
    out.offset_s = is_west ? -*offset_s : *offset_s;
    return out;
}

}  // namespace

std::expected<moment_text, moment_error> read_moment(std::string_view text, std::int64_t now_us) {
    if (const auto usual = read_iso_moment(text)) return *usual;
    return moment_reader(now_us, false).read(text);
}

std::expected<moment_text, moment_error> read_time_of_day(std::string_view text,
                                                          std::int64_t now_us) {
    return moment_reader(now_us, true).read(text);
}

}  // namespace weir::transforms::sql
