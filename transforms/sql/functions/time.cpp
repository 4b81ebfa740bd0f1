// Dates, times and intervals: casts between them, and arithmetic. Sessions are in UTC.
#include <algorithm>
#include <cmath>
#include <limits>

#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/functions/time_results.hpp"
#include "transforms/sql/values/reused.hpp"
#include "transforms/sql/values/size_limits.hpp"

namespace weir::transforms::sql {
namespace {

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
// Each step starts from the previous one, as in Postgres, so a month after 31 January stays the
// 28th.
bool time_series(call_context& in, const datum* of, datum& result) {
    const auto length = interval_length(of[2]);
    if (length == 0) return in.fail("step size cannot equal zero");
    reused<std::vector<datum>> times;
    for (auto next = of[0];
         length > 0 ? next.integer <= of[1].integer : next.integer >= of[1].integer;) {
        if (!check_array_size(in, times.size() + 1)) return false;
        times.push_back(next);
        if (!shifted(in, next.integer, of[2], 1, next)) return false;
    }
    const auto cells = in.memory.take_array<datum>(times.size());
    std::ranges::copy(times, cells.begin());
    result = array_datum(cells);
    return true;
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

bool justify_interval(call_context& in, const datum* of, datum& result) {
    const auto length = interval_length(of[0]);
    const auto days = length / day_us;
    return give_interval(in, days / 30, days % 30, length % day_us, result);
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
    const auto distance = __int128{of[1].integer} - of[2].integer;
    if (stride > infinity || distance > infinity || distance < minus_infinity)
        return out_of_range(in, "interval");
    const auto rest = distance % stride;
    return give_moment(in, of[1].integer - (rest < 0 ? rest + stride : rest), result);
}

// (start, end) OVERLAPS (start, end). An end can be given as a length. A null is an unknown end.
bool periods_overlap(call_context& in, const datum* of, datum& result) {
    datum ends[] = {of[0], of[1], of[2], of[3]};
    for (const std::size_t start : {0, 2}) {
        auto& end = ends[start + 1];
        if (in.types[start + 1].id == type_id::interval && !end.is_null) {
            const auto add =
                in.types[0].id == type_id::time ? time_and_interval<1> : moment_and_interval<1>;
            if (of[start].is_null) end = null_datum();
            if (!end.is_null && !add(in, of + start, end)) return false;
        }
        if (ends[start].is_null || (!end.is_null && end.integer < ends[start].integer))
            std::swap(ends[start], end);
    }
    result = null_datum();
    if (ends[0].is_null || ends[2].is_null) return true;
    const bool is_first_earlier = ends[0].integer < ends[2].integer;
    const auto& earlier_end = ends[is_first_earlier ? 1 : 3];
    const bool starts_within = ends[0].integer != ends[2].integer && !earlier_end.is_null &&
                               ends[is_first_earlier ? 2 : 0].integer < earlier_end.integer;
    if (starts_within || (!ends[1].is_null && !ends[3].is_null))
        result = boolean_datum(starts_within || ends[0].integer == ends[2].integer);
    return true;
}
constexpr function overlap_row(type start, type first_end, type second_end) {
    auto out = make_function("overlaps", {start, first_end, start, second_end}, boolean_type,
                             periods_overlap);
    out.is_strict = false;
    return out;
}

bool is_finite_moment(call_context&, const datum* of, datum& result) {
    result = boolean_datum(!is_endless(of[0].integer));
    return true;
}
bool always_finite(call_context&, const datum*, datum& result) {
    result = boolean_datum(true);
    return true;
}

}  // namespace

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

std::span<const function> time_functions() {
    using namespace time_row_types;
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
        make_function("(time series)", {timestamp, timestamp, interval}, {timestamp.id, true},
                      time_series),
        make_function("(time series)", {timestamptz, timestamptz, interval}, {timestamptz.id, true},
                      time_series),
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
        make_function("justify_interval", {interval}, interval, justify_interval),
        make_function("timestamptz", {date, time_of_day}, timestamptz, date_plus_time),
        make_function("age", {timestamp, timestamp}, interval, age),
        make_function("age", {timestamptz, timestamptz}, interval, age),
        make_function("isfinite", {date}, boolean_type, is_finite_moment),
        make_function("isfinite", {timestamp}, boolean_type, is_finite_moment),
        make_function("isfinite", {timestamptz}, boolean_type, is_finite_moment),
        make_function("isfinite", {interval}, boolean_type, always_finite),
        make_function("date", {timestamptz}, date, date_of_moment),
        make_function("date_bin", {interval, timestamp, timestamp}, timestamp, bin),
        make_function("date_bin", {interval, timestamptz, timestamptz}, timestamptz, bin),
        overlap_row(timestamp, timestamp, timestamp),
        overlap_row(timestamp, timestamp, interval),
        overlap_row(timestamp, interval, timestamp),
        overlap_row(timestamp, interval, interval),
        overlap_row(timestamptz, timestamptz, timestamptz),
        overlap_row(timestamptz, timestamptz, interval),
        overlap_row(timestamptz, interval, timestamptz),
        overlap_row(timestamptz, interval, interval),
        overlap_row(time_of_day, time_of_day, time_of_day),
        overlap_row(time_of_day, time_of_day, interval),
        overlap_row(time_of_day, interval, time_of_day),
        overlap_row(time_of_day, interval, interval),
        changing(make_function("age", {timestamptz}, interval, age_today)),
    };
    return rows;
}

std::span<const cast> time_casts() {
    using id = type_id;
    constexpr auto implicit = cast_context::implicit;
    constexpr auto assignment = cast_context::assignment;
    static constexpr cast rows[] = {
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
