#include "connect/data/connect_text.hpp"

#include <array>
#include <cinttypes>
#include <cstdio>

#include "base/text/base64.hpp"
#include "base/time/calendar.hpp"

namespace weir::connect::data {
namespace {

// Values.dateFormatFor: a time before the second day of 1970, a date at midnight, else both.
std::string time_text(std::int64_t ms) {
    const auto date =
        base::date_of_days(base::floor_divide(ms, base::day_ms), base::calendar::java);
    const auto of_day = static_cast<int>(base::floor_modulo(ms, base::day_ms));
    std::array<char, 40> day = {};
    std::array<char, 40> time = {};
    (void)std::snprintf(day.data(), day.size(), "%04" PRId64 "-%02d-%02d",
                        date.year > 0 ? date.year : 1 - date.year, date.month, date.day);
    (void)std::snprintf(time.data(), time.size(), "%02d:%02d:%02d.%03dZ", of_day / 3'600'000,
                        of_day / 60'000 % 60, of_day / 1000 % 60, of_day % 1000);
    if (ms < base::day_ms) return time.data();
    return of_day == 0 ? day.data() : std::string(day.data()) + "T" + time.data();
}

}  // namespace

value to_connect_text(const value& of, arena& memory) {
    switch (of.kind) {
        case WEIR_BYTES: {
            const auto size = base::base64_size(of.count);
            auto* const out = static_cast<char*>(memory.take(size, 1));
            base::write_base64(text(of), out);
            return make_string({out, size});
        }
        case WEIR_DATE:
            return make_string(memory.copy(time_text(base::ms_of_days(of.of.integer))));
        case WEIR_TIME:
        case WEIR_TIMESTAMP:
            return make_string(memory.copy(time_text(of.of.integer)));
        default:
            return of;
    }
}

}  // namespace weir::connect::data
