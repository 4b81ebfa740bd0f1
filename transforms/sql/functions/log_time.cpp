#include "transforms/sql/functions/log_time.hpp"

#include "base/text/ascii.hpp"
#include "transforms/sql/functions/line_reader.hpp"
#include "transforms/sql/values/moment.hpp"
#include "transforms/sql/values/time_tokens.hpp"

namespace weir::transforms::sql {
namespace {

// A sender's zone and clock can put its lines this far into the future.
constexpr std::int64_t log_future_days_max = 2;

class log_time_reader {
  public:
    explicit log_time_reader(std::string_view text) : rest(text) {}

    bool read() {
        if (rest.size() > 4 && base::is_letter(rest[0])) return read_named_month_first();
        return rest.size() > 4 && rest[2] == '/' ? read_day_first() : read_year_first();
    }

    std::string_view rest;
    std::int64_t year = 0;  // 0 if it is not written
    std::int64_t month = 0;
    std::int64_t day = 0;
    std::int64_t seconds = 0;
    std::int64_t fraction_us = 0;
    std::optional<std::int32_t> offset_s;

  private:
    bool skip(std::string_view prefix) { return skip_prefix(rest, prefix); }
    bool has_digit_at(std::size_t at) const { return at < rest.size() && base::is_digit(rest[at]); }

    bool read_digits(std::size_t count, std::int64_t& into) {
        into = 0;
        for (std::size_t at = 0; at < count; ++at) {
            if (!has_digit_at(at)) return false;
            into = into * 10 + (rest[at] - '0');
        }
        rest.remove_prefix(count);
        return true;
    }
    bool read_year() { return read_digits(4, year) && year > 0; }

    bool read_month_name() {
        const auto name = rest.substr(0, 3);
        month = month_named(name);
        return month > 0 && skip(name);
    }

    bool read_clock() {
        std::int64_t hour = 0;
        std::int64_t minute = 0;
        if (!read_digits(2, hour) || !skip(":") || !read_digits(2, minute)) return false;
        if (!skip(":") || !read_digits(2, seconds)) return false;
        if (hour > 23 || minute > 59 || seconds > 60) return false;
        seconds += (hour * 60 + minute) * 60;
        if (!has_digit_at(1) || !(skip(".") || skip(","))) return true;
        for (auto unit = second_us / 10; has_digit_at(0); unit /= 10, rest.remove_prefix(1))
            fraction_us += unit * (rest[0] - '0');
        return true;
    }

    bool read_zone() {
        if (skip("Z") || skip("z")) {
            offset_s = 0;
            return true;
        }
        if (has_digit_at(2) && (rest.starts_with(" +") || rest.starts_with(" -"))) skip(" ");
        if (!rest.starts_with('+') && !rest.starts_with('-')) return true;
        std::size_t size = 1;
        while (has_digit_at(size) || (has_digit_at(size + 1) && rest[size] == ':'))
            ++size;
        offset_s = read_offset(rest.substr(1, size - 1));
        if (offset_s && rest[0] == '-') offset_s = -*offset_s;
        rest.remove_prefix(size);
        return offset_s.has_value();
    }

    bool read_year_first() {
        if (!read_year()) return false;
        const std::string_view separator = rest.starts_with('/') ? "/" : "-";
        return skip(separator) && read_digits(2, month) && skip(separator) && read_digits(2, day) &&
               (skip("T") || skip("t") || skip(" ")) && read_clock() && read_zone();
    }

    bool read_day_first() {
        return read_digits(2, day) && skip("/") && read_month_name() && skip("/") && read_year() &&
               skip(":") && read_clock() && read_zone();
    }

    bool read_named_month_first() {
        const bool has_weekday = is_day_name(rest.substr(0, 3)) && skip(rest.substr(0, 3));
        if ((has_weekday && !skip(" ")) || !read_month_name() || !skip(" ")) return false;
        skip(" ");
        if (!read_digits(has_digit_at(1) ? 2 : 1, day) || !skip(" ")) return false;
        if (has_weekday) return read_clock() && skip(" ") && read_year();
        if (has_digit_at(2) && !(read_year() && skip(" "))) return false;
        if (!read_clock()) return false;
        // Some devices write the year after the time. A host name is not four digits.
        auto ahead = *this;
        if (year == 0 && ahead.skip(" ") && ahead.read_year() && ahead.rest.starts_with(' '))
            *this = ahead;
        return true;
    }
};

std::int64_t latest_year_of(const log_time_reader& time, std::int64_t now_us) {
    const auto last_day = split_moment(now_us).days + log_future_days_max;
    auto year = base::date_of_days(last_day).year;
    if (base::days_of_date(year, time.month, time.day) > last_day) --year;
    while (time.month == 2 && time.day == 29 && !base::is_date(year, 2, 29))
        --year;
    return year;
}

}  // namespace

bool find_log_zone(call_context& in, const datum& name, log_clock& into) {
    if (name.is_null || name.text() == "UTC") return true;
    // AT TIME ZONE reads +02:00 as west of UTC, which the reader of a log would not expect.
    if (name.text().find_first_of("+-0123456789") == 0 || name.text().starts_with("UTC+") ||
        name.text().starts_with("UTC-"))
        return in.fail("timezone must be a name such as Europe/Berlin, not an offset");
    into.zone = zone_named(name.text());
    return into.zone || in.fail("time zone \"" + std::string(name.text()) + "\" not recognized");
}

std::optional<json> take_log_time(call_context& in, const log_clock& clock,
                                  std::string_view& text) {
    log_time_reader time(text);
    if (!time.read()) return std::nullopt;
    if (time.year == 0) time.year = clock.year != 0 ? clock.year : latest_year_of(time, in.now_us);
    if (!base::is_date(time.year, time.month, time.day)) return std::nullopt;
    const auto local_s =
        base::days_of_date(time.year, time.month, time.day) * 86'400 + time.seconds;
    const auto utc_s = time.offset_s ? local_s - *time.offset_s
                       : clock.zone  ? local_s - clock.zone->offset_of_local(local_s)
                                     : local_s;
    text = time.rest;
    return connect::data::make_string(text_of_timestamp(
        utc_s * second_us + time.fraction_us, {.separator = 'T', .zone = "Z"}, in.memory));
}

}  // namespace weir::transforms::sql
