// extract, date_part, date_trunc: fields of dates, times and intervals.
#include <algorithm>
#include <cmath>

#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/functions/time_results.hpp"
#include "transforms/sql/values/decimal.hpp"
#include "transforms/sql/values/time_tokens.hpp"
#include "transforms/sql/values/zone.hpp"

namespace weir::transforms::sql {
namespace {

using field = time_field;

// The last field name at one place in a program, which is usually the only one.
struct kept_field : call_memory {
    std::string name;
    field is = field::none;
};
field field_of(call_context& in, std::string_view name) {
    if (!*in.kept) *in.kept = std::make_unique<kept_field>();
    auto& kept = static_cast<kept_field&>(**in.kept);
    if (kept.name != name) {
        kept.name = name;
        kept.is = time_field_named(name);
    }
    return kept.is;
}

bool unknown_field(call_context& in, std::string_view name, std::string_view type_name) {
    return in.fail("unit \"" + std::string(name) + "\" not recognized for type " +
                   std::string(type_name));
}

datum with_scale(std::int64_t value, std::int16_t scale) {
    auto out = decimal_of(value);
    out.scale = scale;
    return out;
}

// ---- of a moment -------------------------------------------------------------------------------

// Years before 1 are numbered from -1 on.
std::int64_t shown_year(std::int64_t year) {
    return year > 0 ? year : year - 1;
}
std::int64_t hundreds_of(std::int64_t year, std::int64_t size) {
    return year > 0 ? (year + size - 1) / size : -((size - 1 - (year - 1)) / size);
}
std::int64_t decade_of(std::int64_t year) {
    return year >= 0 ? year / 10 : -((8 - (year - 1)) / 10);
}

std::optional<datum> part_of_day(field of, std::int64_t days) {
    const auto date = base::date_of_days(days);
    const auto give = [](std::int64_t value) { return std::optional(decimal_of(value)); };
    switch (of) {
        case field::day:
            return give(date.day);
        case field::month:
            return give(date.month);
        case field::quarter:
            return give((date.month - 1) / 3 + 1);
        case field::year:
            return give(shown_year(date.year));
        case field::decade:
            return give(decade_of(date.year));
        case field::century:
            return give(hundreds_of(date.year, 100));
        case field::millennium:
            return give(hundreds_of(date.year, 1000));
        case field::week:
            return give(iso_week_of(days).week);
        case field::isoyear:
            return give(shown_year(iso_week_of(days).year));
        case field::dow:
            return give(base::weekday_of_days(days));
        case field::isodow:
            return give((base::weekday_of_days(days) + 6) % 7 + 1);
        case field::doy:
            return give(days - base::days_of_date(date.year, 1, 1) + 1);
        case field::julian:
            return give(days - first_day);
        default:
            return std::nullopt;
    }
}

std::optional<datum> part_of_time(field of, std::int64_t time_us) {
    constexpr auto minute_us = 60 * second_us;
    switch (of) {
        case field::microseconds:
            return decimal_of(time_us % minute_us);
        case field::milliseconds:
            return with_scale(time_us % minute_us, 3);
        case field::second:
            return with_scale(time_us % minute_us, 6);
        case field::minute:
            return decimal_of(time_us / minute_us % 60);
        case field::hour:
            return decimal_of(time_us / (60 * minute_us));
        default:
            return std::nullopt;
    }
}

// Of infinity what only grows is endless, and what comes again is null.
std::optional<datum> part_of_infinity(field of, bool is_negative, connect::data::arena& memory) {
    const bool grows = of == field::year || of == field::decade || of == field::century ||
                       of == field::millennium || of == field::epoch || of == field::isoyear ||
                       of == field::julian;
    if (!grows) return null_datum();
    datum out;
    (void)read_decimal(is_negative ? "-Infinity" : "Infinity", memory, out);
    return out;
}

template <bool Zoned>
bool part_of_moment(call_context& in, const datum* of, datum& result) {
    const auto wanted = field_of(in, of[0].text());
    const auto moment = of[1].integer;
    const auto parts = split_moment(moment);
    std::optional<datum> found;
    if (wanted == field::none) {
        found = std::nullopt;
    } else if (is_endless(moment)) {
        found = part_of_infinity(wanted, moment < 0, in.memory);
    } else if (wanted == field::epoch) {
        found = with_scale(moment, 6);
    } else if (wanted == field::julian) {
        datum fraction;
        return divide_decimals(in, decimal_of(parts.time_us), decimal_of(day_us), fraction) &&
               add_decimals(in, decimal_of(parts.days - first_day), fraction, result);
    } else if (Zoned && (wanted == field::timezone || wanted == field::timezone_hour ||
                         wanted == field::timezone_minute)) {
        found = decimal_of(0);
    } else {
        found = part_of_day(wanted, parts.days);
        if (!found) found = part_of_time(wanted, parts.time_us);
    }
    if (!found)
        return unknown_field(in, of[0].text(),
                             Zoned ? "timestamp with time zone" : "timestamp without time zone");
    result = *found;
    return true;
}

bool part_of_date(call_context& in, const datum* of, datum& result) {
    const auto wanted = field_of(in, of[0].text());
    const auto days = of[1].integer;
    std::optional<datum> found;
    const bool is_of_time = wanted <= field::hour || wanted >= field::timezone;
    if (is_of_time) {
        found = std::nullopt;
    } else if (is_endless(days)) {
        found = part_of_infinity(wanted, days < 0, in.memory);
    } else {
        found = wanted == field::epoch ? decimal_of(days * 86'400) : part_of_day(wanted, days);
    }
    if (!found) return unknown_field(in, of[0].text(), "date");
    result = *found;
    return true;
}

// date_part takes a date for its midnight.
bool part_of_midnight(call_context& in, const datum* of, datum& result) {
    const auto days = of[1].integer;
    datum with_moment[] = {of[0], of[1]};
    if (!is_endless(days) && !give_moment(in, __int128{days} * day_us, with_moment[1]))
        return false;
    return part_of_moment<false>(in, with_moment, result);
}

bool part_of_time_of_day(call_context& in, const datum* of, datum& result) {
    const auto wanted = field_of(in, of[0].text());
    const auto found = wanted == field::epoch ? std::optional(with_scale(of[1].integer, 6))
                                              : part_of_time(wanted, of[1].integer);
    if (!found) return unknown_field(in, of[0].text(), "time without time zone");
    result = *found;
    return true;
}

// A year is 365.25 days here, a month 30.
datum seconds_of_interval(const datum& of) {
    const auto quarter_days = std::int64_t{of.months / 12} * 1461 +
                              std::int64_t{of.months % 12} * 120 + std::int64_t{of.days} * 4;
    const auto microseconds = __int128{quarter_days} * (day_us / 4) + of.integer;
    auto out = decimal_of(static_cast<std::int64_t>(microseconds));
    out.high = static_cast<std::int64_t>(microseconds >> 64);
    out.scale = 6;
    return out;
}

bool part_of_interval(call_context& in, const datum* of, datum& result) {
    const auto& span = of[1];
    const auto wanted = field_of(in, of[0].text());
    constexpr auto minute_us = 60 * second_us;
    const auto years = span.months / 12;
    switch (wanted) {
        case field::microseconds:
            result = decimal_of(span.integer % minute_us);
            return true;
        case field::milliseconds:
            result = with_scale(span.integer % minute_us, 3);
            return true;
        case field::second:
            result = with_scale(span.integer % minute_us, 6);
            return true;
        case field::minute:
            result = decimal_of(span.integer / minute_us % 60);
            return true;
        case field::hour:
            result = decimal_of(span.integer / (60 * minute_us));
            return true;
        case field::day:
            result = decimal_of(span.days);
            return true;
        case field::month:
            result = decimal_of(span.months % 12);
            return true;
        case field::quarter:
            result = decimal_of(span.months % 12 / 3 + 1);
            return true;
        case field::year:
            result = decimal_of(years);
            return true;
        case field::decade:
            result = decimal_of(years / 10);
            return true;
        case field::century:
            result = decimal_of(years / 100);
            return true;
        case field::millennium:
            result = decimal_of(years / 1000);
            return true;
        case field::epoch:
            result = seconds_of_interval(span);
            return true;
        default:
            return unknown_field(in, of[0].text(), "interval");
    }
}

// date_part gives the same as a double.
template <call_function Extract>
bool as_real(call_context& in, const datum* of, datum& result) {
    datum exact;
    exact.is_null = false;
    if (!Extract(in, of, exact)) return false;
    result = exact.is_null ? exact : real_datum(real_of_decimal(exact));
    return true;
}

bool real_part_of_interval(call_context& in, const datum* of, datum& result) {
    if (field_of(in, of[0].text()) != field::epoch)
        return as_real<part_of_interval>(in, of, result);
    // Added up as Postgres does it, for the last digits.
    constexpr double day = 86'400;
    const auto years = of[1].months / 12;
    result = real_datum(static_cast<double>(of[1].integer) / 1e6 + 365.25 * day * years +
                        30 * day * (of[1].months % 12) + day * of[1].days);
    return true;
}

// ---- cut to a field ----------------------------------------------------------------------------

// The first day of the field's unit that has this day.
std::int64_t cut_day(field to, std::int64_t days) {
    const auto date = base::date_of_days(days);
    const auto floor_to = [](std::int64_t value, std::int64_t size) {
        return base::floor_divide(value, size) * size;
    };
    switch (to) {
        case field::week:
            return days - (base::weekday_of_days(days) + 6) % 7;
        case field::month:
            return base::days_of_date(date.year, date.month, 1);
        case field::quarter:
            return base::days_of_date(date.year, (date.month - 1) / 3 * 3 + 1, 1);
        case field::year:
            return base::days_of_date(date.year, 1, 1);
        case field::decade:
            return base::days_of_date(floor_to(date.year, 10), 1, 1);
        case field::century:
            return base::days_of_date(floor_to(date.year - 1, 100) + 1, 1, 1);
        case field::millennium:
            return base::days_of_date(floor_to(date.year - 1, 1000) + 1, 1, 1);
        default:
            return days;
    }
}

std::int64_t unit_us(field of) {
    switch (of) {
        case field::milliseconds:
            return 1000;
        case field::second:
            return second_us;
        case field::minute:
            return 60 * second_us;
        case field::hour:
            return 3600 * second_us;
        case field::microseconds:
            return 1;
        default:
            return day_us;
    }
}

std::int64_t cut_moment(field to, std::int64_t moment) {
    const auto parts = split_moment(moment);
    return cut_day(to, parts.days) * day_us + parts.time_us / unit_us(to) * unit_us(to);
}

bool cut_timestamp(call_context& in, const datum* of, datum& result) {
    result.integer = of[1].integer;
    if (is_endless(of[1].integer)) return true;
    const auto to = field_of(in, of[0].text());
    if (to > field::millennium) return unknown_field(in, of[0].text(), name_of(in.types[1]));
    return give_moment(in, cut_moment(to, of[1].integer), result);
}

bool cut_in_zone(call_context& in, const datum* of, datum& result) {
    result.integer = of[1].integer;
    if (is_endless(of[1].integer)) return true;
    const auto to = field_of(in, of[0].text());
    if (to > field::millennium) return unknown_field(in, of[0].text(), "timestamp with time zone");
    const auto zone = zone_named(of[2].text());
    if (!zone) return unknown_zone(in, of[2].text());
    auto offset_s = zone->offset_at(base::floor_divide(of[1].integer, second_us));
    datum local;
    if (!give_moment(in, of[1].integer + __int128{offset_s} * second_us, local)) return false;
    const auto cut = cut_moment(to, local.integer);
    // Below a day the offset stays; a day begins where its own offset says.
    if (to >= field::day) offset_s = zone->offset_of_local(base::floor_divide(cut, second_us));
    return give_moment(in, cut - __int128{offset_s} * second_us, result);
}

bool cut_interval(call_context& in, const datum* of, datum& result) {
    const auto to = field_of(in, of[0].text());
    if (to > field::millennium || to == field::week)
        return unknown_field(in, of[0].text(), "interval");
    result = of[1];
    const auto cut_months = [&](int size) {
        result = interval_datum(of[1].months / size * size, 0, 0);
        return true;
    };
    switch (to) {
        case field::millennium:
            return cut_months(12'000);
        case field::century:
            return cut_months(1200);
        case field::decade:
            return cut_months(120);
        case field::year:
            return cut_months(12);
        case field::quarter:
            return cut_months(3);
        case field::month:
            return cut_months(1);
        case field::day:
            result.integer = 0;
            return true;
        default:
            result.integer = of[1].integer / unit_us(to) * unit_us(to);
            return true;
    }
}

}  // namespace

std::span<const function> time_parts_functions() {
    constexpr type text = text_type;
    constexpr type exact = {type_id::numeric};
    constexpr type real = {type_id::float8};
    constexpr type date = {type_id::date};
    constexpr type time = {type_id::time};
    constexpr type timestamp = {type_id::timestamp};
    constexpr type timestamptz = {type_id::timestamptz};
    constexpr type interval_type = {type_id::interval};
    static constexpr function rows[] = {
        make_function("extract", {text, date}, exact, part_of_date),
        make_function("extract", {text, time}, exact, part_of_time_of_day),
        make_function("extract", {text, timestamp}, exact, part_of_moment<false>),
        make_function("extract", {text, timestamptz}, exact, part_of_moment<true>),
        make_function("extract", {text, interval_type}, exact, part_of_interval),
        make_function("date_part", {text, date}, real, as_real<part_of_midnight>),
        make_function("date_part", {text, time}, real, as_real<part_of_time_of_day>),
        make_function("date_part", {text, timestamp}, real, as_real<part_of_moment<false>>),
        make_function("date_part", {text, timestamptz}, real, as_real<part_of_moment<true>>),
        make_function("date_part", {text, interval_type}, real, real_part_of_interval),
        make_function("date_trunc", {text, timestamp}, timestamp, cut_timestamp),
        make_function("date_trunc", {text, timestamptz}, timestamptz, cut_timestamp),
        make_function("date_trunc", {text, timestamptz, text}, timestamptz, cut_in_zone),
        make_function("date_trunc", {text, interval_type}, interval_type, cut_interval),
    };
    return rows;
}

std::span<const cast> time_parts_casts() {
    return {};
}

}  // namespace weir::transforms::sql
