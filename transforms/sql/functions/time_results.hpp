// time_results: stores a date, timestamp or interval as a result if it is within its range.
#pragma once

#include <string>

#include "transforms/sql/values/function.hpp"
#include "transforms/sql/values/moment.hpp"

namespace weir::transforms::sql {

// Short names for the tables.
namespace time_row_types {
inline constexpr type date = {type_id::date};
inline constexpr type time_of_day = {type_id::time};
inline constexpr type timestamp = {type_id::timestamp};
inline constexpr type timestamptz = {type_id::timestamptz};
inline constexpr type interval = {type_id::interval};
inline constexpr type real = {type_id::float8};
inline constexpr type int4 = {type_id::int4};
}  // namespace time_row_types

inline bool out_of_range(call_context& in, std::string_view what) {
    return in.fail(std::string(what) + " out of range");
}

inline bool unknown_zone(call_context& in, std::string_view name) {
    return in.fail("time zone \"" + std::string(name) + "\" not recognized");
}

inline bool give_moment(call_context& in, __int128 moment, datum& result) {
    if (moment < __int128{first_day} * day_us || moment >= end_of_timestamps)
        return out_of_range(in, "timestamp");
    result.integer = static_cast<std::int64_t>(moment);
    return true;
}
inline bool give_date(call_context& in, std::int64_t days, datum& result) {
    if (days < first_day || days >= end_of_days) return out_of_range(in, "date");
    result.integer = days;
    return true;
}
inline bool give_interval(call_context& in, __int128 months, __int128 days, __int128 time,
                          datum& result) {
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

bool scale_interval(call_context& in, const datum& of, double by, bool divides, datum& result);

// The result depends on the clock.
constexpr function changing(function of) {
    of.is_immutable = false;
    return of;
}

}  // namespace weir::transforms::sql
