// decimal: Postgres's numeric: exact decimals with a scale that is shown, NaN and infinities. A
// datum has up to 38 digits in itself; longer ones are words in the memory of the batch.
//
// datum.form: small: integer and high are the low and high half of a whole number of 128 bits;
// large: `data` points to `size` words of 64 bits, lowest first, `high` is negative for a negative
// number. `scale` digits of the whole number stand behind the point.
#pragma once

#include <cstdint>
#include <string_view>

#include "transforms/sql/values/function.hpp"

namespace weir::transforms::sql {

enum class decimal_form : std::uint8_t { small, large, nan, infinity, minus_infinity };

inline decimal_form form_of(const datum& of) {
    return static_cast<decimal_form>(of.form);
}
inline bool is_finite(const datum& of) {
    return form_of(of) <= decimal_form::large;
}

// Whether `integer` alone holds all its digits.
inline bool is_short_decimal(const datum& of) {
    return form_of(of) == decimal_form::small && of.high == of.integer >> 63;
}
// Of the form `large`.
inline std::span<const std::uint64_t> decimal_words(const datum& of) {
    return {reinterpret_cast<const std::uint64_t*>(of.data), of.size};
}

datum decimal_of(std::int64_t whole);
// Any text that Postgres takes for a numeric, without blanks around it; false: it is none.
bool read_decimal(std::string_view text, connect::data::arena& memory, datum& into);
// The shortest decimal that is that number (of `digits` at most: 6 for a real, 15 for a double).
datum decimal_of_real(double from, int digits, connect::data::arena& memory);
std::string_view text_of_decimal(const datum& of, connect::data::arena& memory);
double real_of_decimal(const datum& of);
// Below zero, zero or above it; NaN is above all numbers and equals itself.
int order_of_decimals(const datum& left, const datum& right);

// What may not fit says so in `in`.
bool add_decimals(call_context& in, const datum& left, const datum& right, datum& result);
bool subtract_decimals(call_context& in, const datum& left, const datum& right, datum& result);
bool multiply_decimals(call_context& in, const datum& left, const datum& right, datum& result);
bool divide_decimals(call_context& in, const datum& left, const datum& right, datum& result);
bool decimal_remainder(call_context& in, const datum& left, const datum& right, datum& result);
// Half away from zero; a scale below zero rounds before the point.
bool round_decimal(call_context& in, const datum& of, int scale, datum& result);
bool truncate_decimal(call_context& in, const datum& of, int scale, datum& result);
// To a whole number: down, or up.
bool floor_decimal(call_context& in, const datum& of, bool up, datum& result);
datum negated_decimal(const datum& of, connect::data::arena& memory);
int sign_of_decimal(const datum& of);
// Rounded; false: it is none, or does not fit.
bool integer_of_decimal(const datum& of, std::int64_t& into);
// With as many digits as Postgres gives.
bool square_root(call_context& in, const datum& of, datum& result);
bool natural_exponential(call_context& in, const datum& of, datum& result);
bool natural_logarithm(call_context& in, const datum& of, datum& result);
bool logarithm(call_context& in, const datum& base, const datum& of, datum& result);
bool decimal_power(call_context& in, const datum& base, const datum& exponent, datum& result);
// Without zeros at the end of the fraction.
datum trimmed_decimal(const datum& of, connect::data::arena& memory);

}  // namespace weir::transforms::sql
