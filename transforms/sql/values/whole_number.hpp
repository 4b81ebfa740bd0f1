// whole_number: the gateway to Boost's integers of any size, for decimals. Part of decimal.
#pragma once

#include <boost/multiprecision/cpp_int.hpp>

#include "transforms/sql/values/decimal.hpp"

namespace weir::transforms::sql {

// Without expression templates: a result never views what it was made of.
using whole = boost::multiprecision::number<boost::multiprecision::cpp_int_backend<>,
                                            boost::multiprecision::et_off>;

// Postgres's bounds: digits in front of the point, behind it, and of a result that has no end.
inline constexpr int digits_before_max = 131072;
inline constexpr int scale_max = 16383;
inline constexpr int result_scale_max = 1000;
inline constexpr int significant_digits = 16;
// Its numbers have four decimal digits in one; weights are counted in those.
inline constexpr int group = 4;

// The digits of a finite decimal, without its point.
whole whole_of(const datum& of);
whole power_of_ten(int of);
// Half away from zero.
whole rounded_quotient(const whole& value, const whole& by);
// False: it has too many digits.
bool give_decimal(call_context& in, const whole& value, int scale, datum& result);
datum special_decimal(decimal_form form);

// The highest group of four digits that is not zero, and where it stands.
struct leading_group {
    int weight = 0;
    int digit = 0;
};
leading_group leading_of(const datum& of);

}  // namespace weir::transforms::sql
