// functions: the tables of this folder. function_table.hpp finds rows in them by name.
#pragma once

#include <span>

#include "transforms/sql/function.hpp"

namespace weir::transforms::sql {

#define TABLE(name)                               \
    std::span<const function> name##_functions(); \
    std::span<const cast> name##_casts();
TABLE(logic)        // boolean; comparisons of what is ordered by its number or bytes
TABLE(number)       // integers
TABLE(real)         // floating point
TABLE(numeric)      // exact decimals
TABLE(number_text)  // to_char for numbers
TABLE(text)         // strings
TABLE(bytes)        // bytea, uuid, hashes
TABLE(pattern)      // LIKE, regular expressions
TABLE(time)         // dates, times, intervals
TABLE(time_parts)   // extract and the like
TABLE(time_text)    // to_char and the like
TABLE(json)         // jsonb, values of records
TABLE(log_line)     // parse_json, parse_logfmt
TABLE(array)
#undef TABLE

}  // namespace weir::transforms::sql
