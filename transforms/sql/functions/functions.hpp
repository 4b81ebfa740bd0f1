// functions: the tables of this folder and their common helpers. function_table.hpp finds rows in
// the tables by name.
#pragma once

#include <span>

#include "transforms/sql/values/function.hpp"

namespace weir::transforms::sql {

#define TABLE(name)                               \
    std::span<const function> name##_functions(); \
    std::span<const cast> name##_casts();
TABLE(logic)         // boolean; comparisons of what is ordered by its number or bytes
TABLE(number)        // integers
TABLE(real)          // floating point
TABLE(numeric)       // exact decimals
TABLE(number_text)   // to_char for numbers
TABLE(text)          // strings
TABLE(bytes)         // bytea, uuid, hashes
TABLE(pattern)       // regular expressions
TABLE(time)          // dates, times, intervals
TABLE(time_parts)    // extract and the like
TABLE(time_text)     // to_char and the like
TABLE(network)       // inet, cidr
TABLE(text_variant)  // char(n), citext, enums
TABLE(array)
TABLE(like)         // LIKE, SIMILAR TO
TABLE(text_format)  // ||, concat, format
TABLE(time_making)  // make_date and the like; zones
#undef TABLE
std::span<const function> json_functions();        // reading jsonb and values of records
std::span<const function> json_build_functions();  // building and changing jsonb
std::span<const function> json_cast_functions();
std::span<const cast> json_casts();
std::span<const function> log_line_functions();  // parse_json, parse_logfmt
std::span<const function> csv_line_functions();
std::span<const function> syslog_functions();
std::span<const function> web_log_functions();  // nginx, Apache
std::span<const function> url_functions();
std::span<const function> rows_functions();  // whole rows; functions that return rows
std::span<const function> statistics_functions();

// Copies the text into the call's memory.
inline bool give_text(call_context& in, std::string_view text, datum& result) {
    result = text_datum(in.memory.copy(text));
    return true;
}

inline bool first_argument(call_context&, const datum* arguments, datum& result) {
    result = arguments[0];
    return true;
}

enum class order_test : std::uint8_t {
    equal,
    unequal,
    less,
    less_or_equal,
    greater,
    greater_or_equal
};

// `order` is negative, zero or positive.
template <order_test Test>
bool give_comparison(int order, datum& result) {
    const bool is[] = {order == 0, order != 0, order < 0, order <= 0, order > 0, order >= 0};
    result.integer = is[static_cast<std::size_t>(Test)] ? 1 : 0;
    return true;
}

}  // namespace weir::transforms::sql
