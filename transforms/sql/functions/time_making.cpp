// Dates, times and intervals that are made of numbers or of the clock; zones and precisions.
#include <cmath>

#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/functions/time_results.hpp"
#include "transforms/sql/values/time_tokens.hpp"
#include "transforms/sql/values/zone.hpp"

namespace weir::transforms::sql {
namespace {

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
bool make_interval(call_context& in, const datum* of, datum& result) {
    const auto seconds_us = std::rint(of[6].real * 1e6);
    if (!(std::fabs(seconds_us) < 1e19)) return out_of_range(in, "interval");
    const auto minutes = __int128{of[4].integer} * 60 + of[5].integer;
    return give_interval(in, __int128{of[0].integer} * 12 + of[1].integer,
                         __int128{of[2].integer} * 7 + of[3].integer,
                         minutes * 60 * second_us + static_cast<__int128>(seconds_us), result);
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

bool to_zone(call_context& in, const datum* of, datum& result) {
    result.integer = of[1].integer;
    if (is_endless(of[1].integer)) return true;
    const auto zone = zone_named(of[0].text());
    if (!zone) return unknown_zone(in, of[0].text());
    const auto offset_s = zone->offset_at(base::floor_divide(of[1].integer, second_us));
    return give_moment(in, __int128{of[1].integer} + __int128{offset_s} * second_us, result);
}
bool from_zone(call_context& in, const datum* of, datum& result) {
    result.integer = of[1].integer;
    if (is_endless(of[1].integer)) return true;
    const auto zone = zone_named(of[0].text());
    if (!zone) return unknown_zone(in, of[0].text());
    const auto offset_s = zone->offset_of_local(base::floor_divide(of[1].integer, second_us));
    return give_moment(in, __int128{of[1].integer} - __int128{offset_s} * second_us, result);
}
// AT TIME ZONE INTERVAL '2 hours' is east of UTC.
template <int Sign>
bool shift_by_offset(call_context& in, const datum* of, datum& result) {
    result.integer = of[1].integer;
    if (is_endless(of[1].integer)) return true;
    if (of[0].months != 0 || of[0].days != 0)
        return in.fail("interval time zone must not include months or days");
    const auto offset_us = of[0].integer / second_us * second_us;
    return give_moment(in, of[1].integer + __int128{offset_us} * Sign, result);
}

// Unlike in AT TIME ZONE, "+02" is east of UTC here.
bool make_moment_in_zone(call_context& in, const datum* of, datum& result) {
    datum zone_and_local[] = {of[6], integer_datum(0)};
    if (!make_moment(in, of, zone_and_local[1])) return false;
    auto name = of[6].text();
    if (!name.empty() && base::is_letter(name[0])) return from_zone(in, zone_and_local, result);
    const bool is_west = skip_prefix(name, '-');
    const auto offset_s = is_west || skip_prefix(name, '+') ? read_offset(name) : std::nullopt;
    if (!offset_s) return unknown_zone(in, of[6].text());
    const auto offset_us = __int128{is_west ? -*offset_s : *offset_s} * second_us;
    return give_moment(in, zone_and_local[1].integer - offset_us, result);
}

// ---- precisions --------------------------------------------------------------------------------

bool moment_with_precision(call_context& in, const datum* of, datum& result) {
    result = of[0];
    return is_endless(of[0].integer) ||
           give_moment(in, rounded_moment(of[0].integer, of[1].integer), result);
}
bool time_with_precision(call_context&, const datum* of, datum& result) {
    result.integer = static_cast<std::int64_t>(rounded_time(of[0].integer, of[1].integer));
    return true;
}
// INTERVAL DAY TO MINUTE drops what is smaller than a minute. INTERVAL(2) rounds.
bool interval_with_qualifier(call_context& in, const datum* of, datum& result) {
    const auto last = smallest_field(of[1].integer);
    const auto unit_us = last == time_field::hour     ? hour_us
                         : last == time_field::minute ? 60 * second_us
                                                      : 1;
    const auto time_us = last >= time_field::day ? 0 : of[0].integer / unit_us * unit_us;
    return give_interval(in, last == time_field::year ? of[0].months / 12 * 12 : of[0].months,
                         last > time_field::day ? 0 : of[0].days,
                         rounded_time(time_us, in.types.size() > 2 ? of[2].integer : 6), result);
}

constexpr function with_parameters(std::string_view parameters, function of) {
    of.parameters = parameters;
    return of;
}

}  // namespace

std::span<const function> time_making_functions() {
    using namespace time_row_types;
    static constexpr function rows[] = {
        with_parameters("year,month,day",
                        make_function("make_date", {int4, int4, int4}, date, make_date)),
        with_parameters("hour,min,sec",
                        make_function("make_time", {int4, int4, real}, time_of_day, make_time)),
        with_parameters("year,month,mday,hour,min,sec",
                        make_function("make_timestamp", {int4, int4, int4, int4, int4, real},
                                      timestamp, make_moment)),
        with_parameters("year,month,mday,hour,min,sec",
                        make_function("make_timestamptz", {int4, int4, int4, int4, int4, real},
                                      timestamptz, make_moment)),
        with_parameters(
            "year,month,mday,hour,min,sec,timezone",
            make_function("make_timestamptz", {int4, int4, int4, int4, int4, real, text_type},
                          timestamptz, make_moment_in_zone)),
        with_parameters("years=0,months=0,weeks=0,days=0,hours=0,mins=0,secs=0",
                        make_function("make_interval", {int4, int4, int4, int4, int4, int4, real},
                                      interval, make_interval)),
        make_function("to_timestamp", {real}, timestamptz, moment_of_seconds),
        make_function("timezone", {text_type, timestamptz}, timestamp, to_zone),
        make_function("timezone", {text_type, timestamp}, timestamptz, from_zone),
        make_function("timezone", {interval, timestamptz}, timestamp, shift_by_offset<1>),
        make_function("timezone", {interval, timestamp}, timestamptz, shift_by_offset<-1>),
        make_function("(timestamp without time zone)", {timestamp, int4}, timestamp,
                      moment_with_precision),
        make_function("(timestamp with time zone)", {timestamptz, int4}, timestamptz,
                      moment_with_precision),
        make_function("(time without time zone)", {time_of_day, int4}, time_of_day,
                      time_with_precision),
        make_function("(interval)", {interval, int4}, interval, interval_with_qualifier),
        make_function("(interval)", {interval, int4, int4}, interval, interval_with_qualifier),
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

}  // namespace weir::transforms::sql
