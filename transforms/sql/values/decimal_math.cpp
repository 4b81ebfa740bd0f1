// Roots, powers and logarithms of decimals, computed on integers with guard digits.
#include <algorithm>
#include <cmath>
#include <string>

#include "transforms/sql/values/whole_number.hpp"

namespace weir::transforms::sql {
namespace {

// More than the errors of all steps add up to.
constexpr int spare_digits = 12;

whole scaled_by(const datum& of, int scale) {
    return scale >= of.scale ? whole(whole_of(of) * power_of_ten(scale - of.scale))
                             : rounded_quotient(whole_of(of), power_of_ten(of.scale - scale));
}

// Newton's method, started from the root of the upper half. Boost finds one bit at a time.
whole whole_root(const whole& of) {
    if (of == 0 || msb(of) < 16) return sqrt(of);
    const auto shift = msb(of) / 4;
    whole out = (whole_root(of >> 2 * shift) + 1) << shift;
    for (whole next = (out + of / out) >> 1; next < out; next = (out + of / out) >> 1)
        out = next;
    return out;
}

// The decimal places of an argument that can change a result. More only cost time.
int useful_scale(const datum& of) {
    return std::min(int{of.scale},
                    2 * result_scale_max + std::max(-leading_of(of).weight * group, 0));
}

// e^x, x and the result with `scale` digits behind the point. x is made small by halving.
whole exponential_of(const whole& x, int scale) {
    constexpr int halvings = 12;
    const int inner = scale + halvings + 10;
    const auto one = power_of_ten(inner);
    const whole small = x * power_of_ten(inner - scale) / (whole(1) << halvings);
    whole sum = one;
    whole term = one;
    for (int index = 1; term != 0; ++index) {
        term = term * small / one / index;
        sum += term;
    }
    for (int index = 0; index < halvings; ++index)
        sum = sum * sum / one;
    return rounded_quotient(sum, power_of_ten(inner - scale));
}

// ln(x) of a number above zero: 2 * atanh((x - 1) / (x + 1)), x near 1 after roots were taken.
whole logarithm_of(const whole& x, int scale) {
    // The first root of a tiny number has half of its leading zeros, which hold no precision.
    const int zeros = std::max(scale - static_cast<int>(msb(x) * 3 / 10), 0);
    const int inner = scale + 30 + zeros / 2;
    const auto one = power_of_ten(inner);
    whole value = x * power_of_ten(inner - scale);
    int roots = 0;
    const whole near = one / 8;
    while (abs(whole(value - one)) > near) {
        value = whole_root(whole(value * one));
        ++roots;
    }
    const whole ratio = (value - one) * one / (value + one);
    const whole square = ratio * ratio / one;
    whole sum = 0;
    whole term = ratio;
    for (int index = 1; term != 0; index += 2) {
        sum += term / index;
        term = term * square / one;
    }
    return rounded_quotient(sum * (whole(2) << roots), power_of_ten(inner - scale));
}

double first_digits(const datum& of, int& exponent) {
    const auto text = whole(abs(whole_of(of))).str();
    const auto head = text.substr(0, 17);
    exponent = static_cast<int>(text.size() - head.size()) - of.scale;
    return std::stod(head);
}
// As a decimal logarithm, for how many digits a result has in front of its point.
double decimal_logarithm(const datum& of) {
    int exponent = 0;
    const auto digits = first_digits(of, exponent);
    return std::log10(digits) + exponent;
}

// Where the first digit of ln(of) stands, as Postgres estimates it.
int logarithm_weight(const datum& of) {
    connect::data::arena memory;
    datum low;
    datum high;
    (void)read_decimal("0.9", memory, low);
    (void)read_decimal("1.1", memory, high);
    if (sign_of_decimal(of) <= 0) return 0;
    if (order_of_decimals(of, low) >= 0 && order_of_decimals(of, high) <= 0) {
        call_context in{.memory = memory};
        datum rest;
        (void)subtract_decimals(in, of, decimal_of(1), rest);
        if (sign_of_decimal(rest) == 0) return 0;
        const auto first = leading_of(rest);
        return first.weight * group + static_cast<int>(std::log10(first.digit));
    }
    // By its two highest groups of digits.
    const auto first = leading_of(of);
    auto digits = whole(abs(whole_of(of))).str();
    const auto size = std::to_string(first.digit).size() + group;
    const auto last = digits.find_last_not_of('0') + 1;
    const int groups = last > size - group ? 2 : 1;
    digits.resize(size, '0');
    const auto value = groups == 2 ? std::stod(digits) : first.digit;
    const auto weight = (first.weight - groups + 1) * group;
    const auto logarithm = std::log(value) + weight * 2.302585092994046;
    return static_cast<int>(std::log10(std::fabs(logarithm)));
}

int result_scale(int weight, std::initializer_list<int> scales) {
    auto out = std::max(significant_digits - weight, 0);
    for (const int each : scales)
        out = std::max(out, each);
    return std::min(out, result_scale_max);
}

bool is_of(const datum& value, decimal_form form) {
    return form_of(value) == form;
}

bool refuse_logarithm(call_context& in, const datum& of, datum& result, bool& is_done) {
    is_done = true;
    if (is_of(of, decimal_form::nan) || is_of(of, decimal_form::infinity)) {
        result = of;
        return true;
    }
    const int sign = sign_of_decimal(of);
    if (sign == 0) return in.fail("cannot take logarithm of zero");
    if (sign < 0) return in.fail("cannot take logarithm of a negative number");
    is_done = false;
    return true;
}

}  // namespace

bool square_root(call_context& in, const datum& of, datum& result) {
    if (is_of(of, decimal_form::nan) || is_of(of, decimal_form::infinity)) {
        result = of;
        return true;
    }
    if (sign_of_decimal(of) < 0) return in.fail("cannot take square root of a negative number");
    const auto weight = (leading_of(of).weight + 1) * group / 2 - 1;
    const auto scale = result_scale(weight, {of.scale});
    const auto inner = scale + 1;
    const whole root = whole_root(scaled_by(of, 2 * inner));
    // The digit behind the last one is exact, so is the rounding by it.
    return give_decimal(in, rounded_quotient(root, 10), scale, result);
}

bool natural_exponential(call_context& in, const datum& of, datum& result) {
    if (!is_finite(of)) {
        result = is_of(of, decimal_form::minus_infinity) ? decimal_of(0) : of;
        return true;
    }
    constexpr double most = 6000;
    const auto value = real_of_decimal(of);
    if (value >= most) return in.fail("value overflows numeric format");
    const auto weight = std::clamp(value * 0.434294481903252, -2000.0, 2000.0);
    const auto scale = result_scale(static_cast<int>(weight), {of.scale});
    if (value <= -most) return give_decimal(in, 0, scale, result);
    const auto inner =
        std::max(scale, useful_scale(of)) + std::max(static_cast<int>(value / 2), 0) + spare_digits;
    const auto made = exponential_of(scaled_by(of, inner), inner);
    return give_decimal(in, rounded_quotient(made, power_of_ten(inner - scale)), scale, result);
}

bool natural_logarithm(call_context& in, const datum& of, datum& result) {
    bool is_done = false;
    if (!refuse_logarithm(in, of, result, is_done)) return false;
    if (is_done) return true;
    const auto scale = result_scale(logarithm_weight(of), {of.scale});
    const auto inner = std::max(scale, useful_scale(of)) + spare_digits;
    const auto made = logarithm_of(scaled_by(of, inner), inner);
    return give_decimal(in, rounded_quotient(made, power_of_ten(inner - scale)), scale, result);
}

bool logarithm(call_context& in, const datum& base, const datum& of, datum& result) {
    if (is_of(base, decimal_form::nan) || is_of(of, decimal_form::nan)) {
        result = special_decimal(decimal_form::nan);
        return true;
    }
    for (const auto* each : {&base, &of}) {
        if (sign_of_decimal(*each) == 0) return in.fail("cannot take logarithm of zero");
        if (sign_of_decimal(*each) < 0)
            return in.fail("cannot take logarithm of a negative number");
    }
    if (!is_finite(base) || !is_finite(of)) {
        result = is_finite(of)     ? decimal_of(0)
                 : is_finite(base) ? of
                                   : special_decimal(decimal_form::nan);
        return true;
    }
    const auto scale =
        result_scale(logarithm_weight(of) - logarithm_weight(base), {base.scale, of.scale});
    const auto inner = std::max({scale, useful_scale(base), useful_scale(of)}) + 2 * spare_digits +
                       std::max(-logarithm_weight(base), 0);
    const auto below = logarithm_of(scaled_by(base, inner), inner);
    if (below == 0) return in.fail("division by zero");
    const auto above = logarithm_of(scaled_by(of, inner), inner);
    return give_decimal(in, rounded_quotient(above * power_of_ten(scale), below), scale, result);
}

namespace {

// With NaN or an infinity in it.
bool special_power(call_context& in, const datum& base, const datum& exponent, datum& result) {
    const bool base_is_one = order_of_decimals(base, decimal_of(1)) == 0;
    const int sign = sign_of_decimal(exponent);
    const bool is_zero = is_finite(exponent) && sign == 0;
    result = decimal_of(1);
    if (base_is_one || is_zero) return true;
    result = special_decimal(decimal_form::nan);
    if (is_of(base, decimal_form::nan) || is_of(exponent, decimal_form::nan)) return true;
    const bool is_whole =
        is_finite(exponent) && whole_of(exponent) % power_of_ten(exponent.scale) == 0;
    const bool is_odd = is_whole && (whole_of(exponent) / power_of_ten(exponent.scale)) % 2 != 0;
    if (is_finite(base) && sign_of_decimal(base) == 0) {
        if (sign < 0) return in.fail("zero raised to a negative power is undefined");
        result = decimal_of(0);
        return true;
    }
    if (sign_of_decimal(base) < 0 && is_finite(exponent) && !is_whole)
        return in.fail("a negative number raised to a non-integer power yields a complex result");
    if (!is_finite(exponent)) {
        const auto size = sign_of_decimal(base) < 0 ? negated_decimal(base, in.memory) : base;
        const int above = order_of_decimals(size, decimal_of(1));
        result = above == 0                  ? decimal_of(1)
                 : (above > 0) == (sign > 0) ? special_decimal(decimal_form::infinity)
                                             : decimal_of(0);
        return true;
    }
    const bool is_negative = sign_of_decimal(base) < 0 && is_odd;
    result = sign < 0 ? decimal_of(0)
                      : special_decimal(is_negative ? decimal_form::minus_infinity
                                                    : decimal_form::infinity);
    return true;
}

// log10(base ^ exponent). A double cannot hold a base near 1, or every exponent.
double size_of_power(call_context& in, const datum& base, const datum& exponent) {
    datum distance;
    if (!subtract_decimals(in, base, decimal_of(1), distance) || sign_of_decimal(distance) == 0)
        return 0;
    if (decimal_logarithm(distance) > -8)
        return decimal_logarithm(base) * real_of_decimal(exponent);
    return std::pow(10.0, decimal_logarithm(distance) + decimal_logarithm(exponent)) / M_LN10 *
           sign_of_decimal(distance) * sign_of_decimal(exponent);
}

// By squaring, with as many digits as the result has.
bool whole_power(call_context& in, const datum& base, int exponent, datum& result) {
    const auto size = exponent * decimal_logarithm(base);
    if (size > digits_before_max) return in.fail("value overflows numeric format");
    const auto scale = std::min(std::max(significant_digits, int{base.scale}), result_scale_max);
    if (size < -(result_scale_max + 10)) return give_decimal(in, 0, scale, result);
    const auto power = pow(whole_of(base), static_cast<unsigned>(std::abs(exponent)));
    const auto point = base.scale * std::abs(exponent);
    if (exponent >= 0) {
        const auto shift = scale - point;
        return give_decimal(in,
                            shift >= 0 ? whole(power * power_of_ten(shift))
                                       : rounded_quotient(power, power_of_ten(-shift)),
                            scale, result);
    }
    return give_decimal(in, rounded_quotient(power_of_ten(scale + point), power), scale, result);
}

}  // namespace

bool decimal_power(call_context& in, const datum& base, const datum& exponent, datum& result) {
    if (!is_finite(base) || !is_finite(exponent)) return special_power(in, base, exponent, result);
    const int sign = sign_of_decimal(exponent);
    const auto unit = power_of_ten(exponent.scale);
    const bool is_whole = whole_of(exponent) % unit == 0;
    const whole count = whole_of(exponent) / unit;
    const bool is_integer = is_whole && count >= INT32_MIN && count <= INT32_MAX;
    if (sign_of_decimal(base) == 0) {
        if (sign < 0) return in.fail("zero raised to a negative power is undefined");
        const auto scale = is_integer ? result_scale(0, {base.scale}) : significant_digits;
        return give_decimal(in, sign == 0 ? power_of_ten(scale) : whole(0), scale, result);
    }
    constexpr int exact_bits_max = 3'400'000;
    const auto bits = std::max<std::size_t>(msb(abs(whole_of(base))) + 1, base.scale * 3UZ);
    if (is_whole && abs(count) * bits <= exact_bits_max)
        return whole_power(in, base, static_cast<int>(count), result);
    if (sign_of_decimal(base) < 0 && !is_whole)
        return in.fail("a negative number raised to a non-integer power yields a complex result");
    const bool is_negative = sign_of_decimal(base) < 0 && count % 2 != 0;
    const auto positive = sign_of_decimal(base) < 0 ? negated_decimal(base, in.memory) : base;
    const auto size = size_of_power(in, positive, exponent);
    constexpr double size_max = 2605.77;  // of e^6000, where exp() ends too
    if (size > size_max) return in.fail("value overflows numeric format");
    const auto scale = is_integer ? result_scale(0, {base.scale})
                                  : result_scale(static_cast<int>(std::max(size, -2000.0)),
                                                 {base.scale, exponent.scale});
    if (size < -(result_scale_max + 10)) return give_decimal(in, 0, scale, result);
    const auto inner = std::max(scale, useful_scale(base)) + 2 * spare_digits +
                       std::max(static_cast<int>(size), 0) +
                       std::max(static_cast<int>(decimal_logarithm(exponent)), 0);
    const auto logarithm = logarithm_of(scaled_by(positive, inner), inner);
    const auto product = rounded_quotient(logarithm * whole_of(exponent), unit);
    auto made = rounded_quotient(exponential_of(product, inner), power_of_ten(inner - scale));
    return give_decimal(in, is_negative ? whole(-made) : made, scale, result);
}

}  // namespace weir::transforms::sql
