// Dates, times and intervals: arithmetic, parts, zones. Sessions are in UTC.
#include <algorithm>
#include <cmath>
#include <limits>

#include "transforms/sql/decimal.hpp"
#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/moment.hpp"

namespace weir::transforms::sql {
namespace {

constexpr type date = {type_id::date};
constexpr type time_of_day = {type_id::time};
constexpr type timestamp = {type_id::timestamp};
constexpr type timestamptz = {type_id::timestamptz};
constexpr type interval = {type_id::interval};
constexpr type real = {type_id::float8};
constexpr type int4 = {type_id::int4};

bool out_of_range(call_context& in, std::string_view what) {
    return in.fail(std::string(what) + " out of range");
}

bool give_moment(call_context& in, __int128 moment, datum& result) {
    if (moment < __int128{first_day} * day_us || moment >= end_of_timestamps)
        return out_of_range(in, "timestamp");
    result.integer = static_cast<std::int64_t>(moment);
    return true;
}
bool give_date(call_context& in, std::int64_t days, datum& result) {
    if (days < first_day || days >= end_of_days) return out_of_range(in, "date");
    result.integer = days;
    return true;
}
bool give_interval(call_context& in, __int128 months, __int128 days, __int128 time, datum& result) {
    constexpr auto fits = [](__int128 value, __int128 most) {
        return value <= most && value >= -most - 1;
    };
    constexpr __int128 int_max = std::numeric_limits<std::int32_t>::max();
    if (!fits(months, int_max) || !fits(days, int_max) ||
        !fits(time, std::numeric_limits<std::int64_t>::max()))
        return out_of_range(in, "interval");
    result = interval_datum(static_cast<std::int32_t>(months), static_cast<std::int32_t>(days),
                            static_cast<std::int64_t>(time));
    return true;
}

// ---- texts -------------------------------------------------------------------------------------

bool wrong_moment(call_context& in, moment_error why, std::string_view type_name,
                  std::string_view text) {
    const auto value = "\"" + std::string(text) + "\"";
    if (why == moment_error::range) return in.fail("date/time field value out of range: " + value);
    if (why == moment_error::zone) return in.fail("time zone in " + value + " not recognized");
    return in.fail("invalid input syntax for type " + std::string(type_name) + ": " + value);
}

bool date_of_text(call_context& in, const datum* of, datum& result) {
    const auto read = read_moment(of[0].text(), in.now_us);
    if (!read) return wrong_moment(in, read.error(), "date", of[0].text());
    if (!read->has_date) return wrong_moment(in, moment_error::syntax, "date", of[0].text());
    result.integer = read->days;
    return true;
}

bool time_of_text(call_context& in, const datum* of, datum& result) {
    const auto read = read_moment(of[0].text(), in.now_us);
    if (!read) return wrong_moment(in, read.error(), "time", of[0].text());
    if (!read->has_time && !read->has_date)
        return wrong_moment(in, moment_error::syntax, "time", of[0].text());
    result.integer = read->time_us;
    return true;
}

template <bool Zoned>
bool moment_of_text(call_context& in, const datum* of, datum& result) {
    const auto read = read_moment(of[0].text(), in.now_us);
    const auto* name = Zoned ? "timestamp with time zone" : "timestamp";
    if (!read) return wrong_moment(in, read.error(), name, of[0].text());
    if (!read->has_date) return wrong_moment(in, moment_error::syntax, name, of[0].text());
    if (is_endless(read->days)) {
        result.integer = read->days;
        return true;
    }
    auto moment = __int128{read->days} * day_us + read->time_us;
    if (Zoned && read->offset) moment -= __int128{*read->offset} * second_us;
    if (Zoned && read->zone) {
        const auto local = read->days * 86'400 + read->time_us / second_us;
        moment = __int128{read->zone->time_of(local)} * second_us + read->time_us % second_us;
    }
    return give_moment(in, moment, result);
}

bool interval_of_text(call_context& in, const datum* of, datum& result) {
    const auto read = read_interval(of[0].text());
    if (!read)
        return in.fail("invalid input syntax for type interval: \"" + std::string(of[0].text()) +
                       "\"");
    result = *read;
    return true;
}

bool text_of_date_value(call_context& in, const datum* of, datum& result) {
    return give_text(in, text_of_date(of[0].integer), result);
}
bool text_of_time_value(call_context& in, const datum* of, datum& result) {
    return give_text(in, text_of_time(of[0].integer), result);
}
bool text_of_moment(call_context& in, const datum* of, datum& result) {
    result = text_datum(text_of_timestamp(of[0].integer, {}, in.memory));
    return true;
}
bool text_of_zoned(call_context& in, const datum* of, datum& result) {
    result = text_datum(text_of_timestamp(of[0].integer, {.zone = "+00"}, in.memory));
    return true;
}
bool text_of_interval_value(call_context& in, const datum* of, datum& result) {
    return give_text(in, text_of_interval(of[0]), result);
}

// ---- casts -------------------------------------------------------------------------------------

bool moment_of_date(call_context& in, const datum* of, datum& result) {
    result.integer = of[0].integer;
    if (is_endless(of[0].integer)) return true;
    if (!give_moment(in, __int128{of[0].integer} * day_us, result))
        return in.fail("date out of range for timestamp");
    return true;
}
bool date_of_moment(call_context&, const datum* of, datum& result) {
    result.integer = is_endless(of[0].integer) ? of[0].integer : split_moment(of[0].integer).days;
    return true;
}
bool time_of_moment(call_context&, const datum* of, datum& result) {
    result = is_endless(of[0].integer) ? null_datum()
                                       : integer_datum(split_moment(of[0].integer).time_us);
    return true;
}
bool interval_of_time(call_context&, const datum* of, datum& result) {
    result = interval_datum(0, 0, of[0].integer);
    return true;
}
std::int64_t within_day(std::int64_t time) {
    return base::floor_modulo(time, day_us);
}
bool time_of_interval(call_context&, const datum* of, datum& result) {
    result.integer = within_day(of[0].integer);
    return true;
}

// ---- arithmetic --------------------------------------------------------------------------------

bool date_plus_days(call_context& in, const datum* of, datum& result) {
    result.integer = of[0].integer;
    return is_endless(of[0].integer) || give_date(in, of[0].integer + of[1].integer, result);
}
bool days_plus_date(call_context& in, const datum* of, datum& result) {
    const datum turned[] = {of[1], of[0]};
    return date_plus_days(in, turned, result);
}
bool date_minus_days(call_context& in, const datum* of, datum& result) {
    result.integer = of[0].integer;
    return is_endless(of[0].integer) || give_date(in, of[0].integer - of[1].integer, result);
}
bool date_minus_date(call_context& in, const datum* of, datum& result) {
    if (is_endless(of[0].integer) || is_endless(of[1].integer))
        return in.fail("cannot subtract infinite dates");
    result.integer = of[0].integer - of[1].integer;
    return true;
}
bool date_plus_time(call_context& in, const datum* of, datum& result) {
    result.integer = of[0].integer;
    return is_endless(of[0].integer) ||
           give_moment(in, __int128{of[0].integer} * day_us + of[1].integer, result);
}
bool time_plus_date(call_context& in, const datum* of, datum& result) {
    const datum turned[] = {of[1], of[0]};
    return date_plus_time(in, turned, result);
}

// Months first, of which a last day stays one; then days, then time.
bool shifted(call_context& in, std::int64_t moment, const datum& by, int sign, datum& result) {
    result = integer_datum(moment);
    if (is_endless(moment)) return true;
    auto [days, time] = split_moment(moment);
    if (by.months != 0) {
        auto date_parts = base::date_of_days(days);
        const auto months =
            date_parts.year * 12 + date_parts.month - 1 + std::int64_t{by.months} * sign;
        const auto year = base::floor_divide(months, 12);
        const auto month = static_cast<int>(months - year * 12) + 1;
        days = base::days_of_date(year, month,
                                  std::min(date_parts.day, base::days_in_month(year, month)));
        if (days < first_day || days >= end_of_days) return out_of_range(in, "timestamp");
    }
    days += std::int64_t{by.days} * sign;
    return give_moment(in, __int128{days} * day_us + time + __int128{by.integer} * sign, result);
}
template <int Sign>
bool moment_and_interval(call_context& in, const datum* of, datum& result) {
    return shifted(in, of[0].integer, of[1], Sign, result);
}
bool interval_plus_moment(call_context& in, const datum* of, datum& result) {
    return shifted(in, of[1].integer, of[0], 1, result);
}
template <int Sign>
bool date_and_interval(call_context& in, const datum* of, datum& result) {
    datum moment;
    return moment_of_date(in, of, moment) && shifted(in, moment.integer, of[1], Sign, result);
}
bool interval_plus_date(call_context& in, const datum* of, datum& result) {
    datum moment;
    return moment_of_date(in, of + 1, moment) && shifted(in, moment.integer, of[0], 1, result);
}

bool moment_minus_moment(call_context& in, const datum* of, datum& result) {
    if (is_endless(of[0].integer) || is_endless(of[1].integer))
        return in.fail("cannot subtract infinite timestamps");
    const auto time = __int128{of[0].integer} - of[1].integer;
    return give_interval(in, 0, time / day_us, time % day_us, result);
}
template <int Sign>
bool time_and_interval(call_context&, const datum* of, datum& result) {
    result.integer = within_day(of[0].integer % day_us + Sign * (of[1].integer % day_us));
    return true;
}
bool interval_plus_time(call_context& in, const datum* of, datum& result) {
    const datum turned[] = {of[1], of[0]};
    return time_and_interval<1>(in, turned, result);
}
bool time_minus_time(call_context&, const datum* of, datum& result) {
    result = interval_datum(0, 0, of[0].integer - of[1].integer);
    return true;
}

template <int Sign>
bool interval_and_interval(call_context& in, const datum* of, datum& result) {
    return give_interval(in, __int128{of[0].months} + Sign * __int128{of[1].months},
                         __int128{of[0].days} + Sign * __int128{of[1].days},
                         __int128{of[0].integer} + Sign * __int128{of[1].integer}, result);
}
bool negate_interval(call_context& in, const datum* of, datum& result) {
    return give_interval(in, -__int128{of[0].months}, -__int128{of[0].days},
                         -__int128{of[0].integer}, result);
}

double to_microseconds(double seconds) {
    return std::rint(seconds * 1e6) / 1e6;
}
// What is left of a month is days of 30 to it, what is left of a day is time.
bool scale_interval(call_context& in, const datum& of, double by, bool divides, datum& result) {
    const auto times = [&](double value) { return divides ? value / by : value * by; };
    const auto months = times(of.months);
    const auto days = times(of.days);
    constexpr double int_end = 2147483648.0;
    if (!(std::fabs(months) < int_end) || !(std::fabs(days) < int_end))
        return out_of_range(in, "interval");
    const auto month_days = to_microseconds((months - std::trunc(months)) * 30);
    auto seconds =
        to_microseconds((days - std::trunc(days) + month_days - std::trunc(month_days)) * 86'400);
    auto all_days = std::trunc(days);
    if (std::fabs(seconds) >= 86'400) {
        all_days += std::trunc(seconds / 86'400);
        seconds -= std::trunc(seconds / 86'400) * 86'400;
    }
    all_days += std::trunc(month_days);
    const auto time = std::rint(times(static_cast<double>(of.integer)) + seconds * 1e6);
    if (!(std::fabs(time) < 9.2233720368547758e18)) return out_of_range(in, "interval");
    return give_interval(in, static_cast<std::int64_t>(std::trunc(months)),
                         static_cast<std::int64_t>(all_days), static_cast<std::int64_t>(time),
                         result);
}
bool interval_times(call_context& in, const datum* of, datum& result) {
    return scale_interval(in, of[0], of[1].real, false, result);
}
bool times_interval(call_context& in, const datum* of, datum& result) {
    return scale_interval(in, of[1], of[0].real, false, result);
}
bool interval_by(call_context& in, const datum* of, datum& result) {
    if (of[1].real == 0) return in.fail("division by zero");
    return scale_interval(in, of[0], of[1].real, true, result);
}

template <order_test Test>
bool compare_lengths(call_context&, const datum* of, datum& result) {
    const auto left = interval_length(of[0]);
    const auto right = interval_length(of[1]);
    return give_comparison<Test>(left < right ? -1 : left > right ? 1 : 0, result);
}

bool justify_hours(call_context& in, const datum* of, datum& result) {
    __int128 days = __int128{of[0].days} + of[0].integer / day_us;
    __int128 time = of[0].integer % day_us;
    if (days > 0 && time < 0) {
        time += day_us;
        --days;
    } else if (days < 0 && time > 0) {
        time -= day_us;
        ++days;
    }
    return give_interval(in, of[0].months, days, time, result);
}
bool justify_days(call_context& in, const datum* of, datum& result) {
    __int128 months = __int128{of[0].months} + of[0].days / 30;
    __int128 days = of[0].days % 30;
    if (months > 0 && days < 0) {
        days += 30;
        --months;
    } else if (months < 0 && days > 0) {
        days -= 30;
        ++months;
    }
    return give_interval(in, months, days, of[0].integer, result);
}

// Years, months and days as a person counts them.
bool age(call_context& in, const datum* of, datum& result) {
    if (is_endless(of[0].integer) || is_endless(of[1].integer))
        return in.fail("cannot subtract infinite timestamps");
    const bool is_negative = of[0].integer < of[1].integer;
    const auto later = split_moment(std::max(of[0].integer, of[1].integer));
    const auto earlier = split_moment(std::min(of[0].integer, of[1].integer));
    const auto to = base::date_of_days(later.days);
    const auto from = base::date_of_days(earlier.days);
    auto time = later.time_us - earlier.time_us;
    auto days = std::int64_t{to.day} - from.day;
    auto months = (to.year - from.year) * 12 + to.month - from.month;
    if (time < 0) {
        time += day_us;
        --days;
    }
    for (; days < 0; --months)
        days += base::days_in_month(from.year, from.month);
    if (!is_negative) return give_interval(in, months, days, time, result);
    return give_interval(in, -months, -days, -time, result);
}

bool age_today(call_context& in, const datum* of, datum& result) {
    const datum both[] = {integer_datum(split_moment(in.now_us).days * day_us), of[0]};
    return age(in, both, result);
}

// date_bin(stride, source, origin)
bool bin(call_context& in, const datum* of, datum& result) {
    result = of[1];
    if (is_endless(of[1].integer)) return true;
    if (is_endless(of[2].integer)) return out_of_range(in, "origin");
    if (of[0].months != 0)
        return in.fail("timestamps cannot be binned into intervals containing months or years");
    const auto stride = interval_length(of[0]);
    if (stride <= 0) return in.fail("stride must be greater than zero");
    const auto rest = (__int128{of[1].integer} - of[2].integer) % stride;
    return give_moment(in, of[1].integer - (rest < 0 ? rest + stride : rest), result);
}

// timestamp(3). Postgres rounds halves away from the year 2000.
bool with_precision(call_context& in, const datum* of, datum& result) {
    result = of[0];
    if (is_endless(of[0].integer)) return true;
    std::int64_t unit = 1;
    for (auto digits = std::max<std::int64_t>(of[1].integer, 0); digits < 6; ++digits)
        unit *= 10;
    const auto origin = base::days_of_date(2000, 1, 1) * day_us;
    const auto since = __int128{of[0].integer} - origin;
    return give_moment(in, (since + (since < 0 ? -unit : unit) / 2) / unit * unit + origin, result);
}

bool is_finite_moment(call_context&, const datum* of, datum& result) {
    result = boolean_datum(!is_endless(of[0].integer));
    return true;
}
bool always_finite(call_context&, const datum*, datum& result) {
    result = boolean_datum(true);
    return true;
}

// ---- made of numbers ---------------------------------------------------------------------------

bool make_date(call_context& in, const datum* of, datum& result) {
    const auto year = of[0].integer < 0 ? of[0].integer + 1 : of[0].integer;
    const bool fits = of[0].integer != 0 && of[1].integer >= 1 && of[1].integer <= 12 &&
                      of[2].integer >= 1 &&
                      of[2].integer <= base::days_in_month(year, static_cast<int>(of[1].integer));
    if (!fits) return in.fail("date field value out of range");
    return give_date(in, base::days_of_date(year, of[1].integer, of[2].integer), result);
}
bool make_time(call_context& in, const datum* of, datum& result) {
    const auto seconds = std::rint(of[2].real * 1e6) / 1e6;
    const bool fits = of[0].integer >= 0 && of[0].integer <= 24 && of[1].integer >= 0 &&
                      of[1].integer < 60 && seconds >= 0 && seconds <= 60;
    if (!fits) return in.fail("time field value out of range");
    result.integer = (of[0].integer * 60 + of[1].integer) * 60 * second_us +
                     static_cast<std::int64_t>(std::rint(seconds * 1e6));
    return result.integer <= day_us || in.fail("time field value out of range");
}
bool make_moment(call_context& in, const datum* of, datum& result) {
    datum day;
    datum time;
    if (!make_date(in, of, day) || !make_time(in, of + 3, time)) return false;
    return give_moment(in, __int128{day.integer} * day_us + time.integer, result);
}
bool moment_of_seconds(call_context& in, const datum* of, datum& result) {
    const auto seconds = of[0].real;
    if (std::isnan(seconds)) return in.fail("timestamp cannot be NaN");
    if (std::isinf(seconds)) {
        result.integer = seconds > 0 ? infinity : minus_infinity;
        return true;
    }
    constexpr double bound = 1e13;
    if (std::fabs(seconds) > bound) return out_of_range(in, "timestamp");
    // As Postgres rounds: microseconds since 2000.
    constexpr std::int64_t years_30 = 946'684'800;
    const auto value = std::rint((seconds - static_cast<double>(years_30)) * 1e6);
    return give_moment(in, static_cast<__int128>(value) + __int128{years_30} * second_us, result);
}

bool now(call_context& in, const datum*, datum& result) {
    result.integer = in.now_us;
    return true;
}
bool today(call_context& in, const datum*, datum& result) {
    result.integer = split_moment(in.now_us).days;
    return true;
}
bool time_now(call_context& in, const datum*, datum& result) {
    result.integer = split_moment(in.now_us).time_us;
    return true;
}

// ---- zones -------------------------------------------------------------------------------------

// Seconds east of UTC where it is a number; POSIX's sign, which counts to the west, turned.
std::optional<std::int32_t> fixed_offset(std::string_view name) {
    const auto found = read_offset(name);
    return found ? std::optional(-*found) : std::nullopt;
}

bool to_zone(call_context& in, const datum* of, datum& result) {
    result.integer = of[1].integer;
    if (is_endless(of[1].integer)) return true;
    const auto seconds = base::floor_divide(of[1].integer, second_us);
    auto offset = fixed_offset(of[0].text());
    if (!offset) {
        const auto zone = zone_named(of[0].text());
        if (!zone) return in.fail("time zone \"" + std::string(of[0].text()) + "\" not recognized");
        offset = zone->at(seconds).offset_s;
    }
    return give_moment(in, __int128{of[1].integer} + __int128{*offset} * second_us, result);
}
bool from_zone(call_context& in, const datum* of, datum& result) {
    result.integer = of[1].integer;
    if (is_endless(of[1].integer)) return true;
    if (const auto offset = fixed_offset(of[0].text()))
        return give_moment(in, __int128{of[1].integer} - __int128{*offset} * second_us, result);
    const auto zone = zone_named(of[0].text());
    if (!zone) return in.fail("time zone \"" + std::string(of[0].text()) + "\" not recognized");
    const auto seconds = base::floor_divide(of[1].integer, second_us);
    const auto moment = zone->time_of(seconds);
    return give_moment(in, __int128{moment} * second_us + (of[1].integer - seconds * second_us),
                       result);
}

constexpr function changing(function of) {
    of.is_immutable = false;
    return of;
}

}  // namespace

std::span<const function> time_functions() {
    using enum order_test;
    static constexpr function rows[] = {
        make_function("+", {date, int4}, date, date_plus_days),
        make_function("+", {int4, date}, date, days_plus_date),
        make_function("-", {date, int4}, date, date_minus_days),
        make_function("-", {date, date}, int4, date_minus_date),
        make_function("+", {date, time_of_day}, timestamp, date_plus_time),
        make_function("+", {time_of_day, date}, timestamp, time_plus_date),
        make_function("+", {date, interval}, timestamp, date_and_interval<1>),
        make_function("-", {date, interval}, timestamp, date_and_interval<-1>),
        make_function("+", {interval, date}, timestamp, interval_plus_date),
        make_function("+", {timestamp, interval}, timestamp, moment_and_interval<1>),
        make_function("-", {timestamp, interval}, timestamp, moment_and_interval<-1>),
        make_function("+", {interval, timestamp}, timestamp, interval_plus_moment),
        make_function("+", {timestamptz, interval}, timestamptz, moment_and_interval<1>),
        make_function("-", {timestamptz, interval}, timestamptz, moment_and_interval<-1>),
        make_function("+", {interval, timestamptz}, timestamptz, interval_plus_moment),
        make_function("-", {timestamp, timestamp}, interval, moment_minus_moment),
        make_function("-", {timestamptz, timestamptz}, interval, moment_minus_moment),
        make_function("+", {time_of_day, interval}, time_of_day, time_and_interval<1>),
        make_function("-", {time_of_day, interval}, time_of_day, time_and_interval<-1>),
        make_function("+", {interval, time_of_day}, time_of_day, interval_plus_time),
        make_function("-", {time_of_day, time_of_day}, interval, time_minus_time),
        make_function("+", {interval, interval}, interval, interval_and_interval<1>),
        make_function("-", {interval, interval}, interval, interval_and_interval<-1>),
        make_function("-", {interval}, interval, negate_interval),
        make_function("*", {interval, real}, interval, interval_times),
        make_function("*", {real, interval}, interval, times_interval),
        make_function("/", {interval, real}, interval, interval_by),
        make_function("=", {interval, interval}, boolean_type, compare_lengths<equal>),
        make_function("<>", {interval, interval}, boolean_type, compare_lengths<unequal>),
        make_function("<", {interval, interval}, boolean_type, compare_lengths<less>),
        make_function("<=", {interval, interval}, boolean_type, compare_lengths<less_or_equal>),
        make_function(">", {interval, interval}, boolean_type, compare_lengths<greater>),
        make_function(">=", {interval, interval}, boolean_type, compare_lengths<greater_or_equal>),
        make_function("justify_hours", {interval}, interval, justify_hours),
        make_function("justify_days", {interval}, interval, justify_days),
        make_function("age", {timestamp, timestamp}, interval, age),
        make_function("age", {timestamptz, timestamptz}, interval, age),
        make_function("isfinite", {date}, boolean_type, is_finite_moment),
        make_function("isfinite", {timestamp}, boolean_type, is_finite_moment),
        make_function("isfinite", {timestamptz}, boolean_type, is_finite_moment),
        make_function("isfinite", {interval}, boolean_type, always_finite),
        make_function("date", {timestamptz}, date, date_of_moment),
        make_function("make_date", {int4, int4, int4}, date, make_date),
        make_function("make_time", {int4, int4, real}, time_of_day, make_time),
        make_function("make_timestamp", {int4, int4, int4, int4, int4, real}, timestamp,
                      make_moment),
        make_function("to_timestamp", {real}, timestamptz, moment_of_seconds),
        make_function("timezone", {text_type, timestamptz}, timestamp, to_zone),
        make_function("timezone", {text_type, timestamp}, timestamptz, from_zone),
        make_function("date_bin", {interval, timestamp, timestamp}, timestamp, bin),
        make_function("date_bin", {interval, timestamptz, timestamptz}, timestamptz, bin),
        make_function("(timestamp without time zone)", {timestamp, int4}, timestamp,
                      with_precision),
        make_function("(timestamp with time zone)", {timestamptz, int4}, timestamptz,
                      with_precision),
        changing(make_function("age", {timestamptz}, interval, age_today)),
        changing(make_function("now", {}, timestamptz, now)),
        changing(make_function("transaction_timestamp", {}, timestamptz, now)),
        changing(make_function("statement_timestamp", {}, timestamptz, now)),
        changing(make_function("clock_timestamp", {}, timestamptz, now)),
        changing(make_function("current_timestamp", {}, timestamptz, now)),
        changing(make_function("localtimestamp", {}, timestamp, now)),
        changing(make_function("current_date", {}, date, today)),
        changing(make_function("localtime", {}, time_of_day, time_now)),
    };
    return rows;
}

std::span<const cast> time_casts() {
    using id = type_id;
    constexpr auto written = cast_context::written;
    constexpr auto implicit = cast_context::implicit;
    constexpr auto assignment = cast_context::assignment;
    static constexpr cast rows[] = {
        {id::text, id::date, written, date_of_text},
        {id::text, id::time, written, time_of_text},
        {id::text, id::timestamp, written, moment_of_text<false>},
        {id::text, id::timestamptz, written, moment_of_text<true>},
        {id::text, id::interval, written, interval_of_text},
        {id::date, id::text, assignment, text_of_date_value},
        {id::time, id::text, assignment, text_of_time_value},
        {id::timestamp, id::text, assignment, text_of_moment},
        {id::timestamptz, id::text, assignment, text_of_zoned},
        {id::interval, id::text, assignment, text_of_interval_value},
        {id::date, id::timestamp, implicit, moment_of_date},
        {id::date, id::timestamptz, implicit, moment_of_date},
        {id::timestamp, id::timestamptz, implicit, nullptr},
        {id::timestamptz, id::timestamp, assignment, nullptr},
        {id::timestamp, id::date, assignment, date_of_moment},
        {id::timestamptz, id::date, assignment, date_of_moment},
        {id::timestamp, id::time, assignment, time_of_moment},
        {id::timestamptz, id::time, assignment, time_of_moment},
        {id::time, id::interval, implicit, interval_of_time},
        {id::interval, id::time, assignment, time_of_interval},
    };
    return rows;
}

}  // namespace weir::transforms::sql
