// Exact decimals.
#include "transforms/sql/values/decimal.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "base/text/ascii.hpp"
#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/values/number_reader.hpp"

namespace weir::transforms::sql {
namespace {

// What a scale is cut to, which round_decimal() bounds further.
constexpr std::int64_t rounding_scale_max = 200'000;

template <order_test Test>
bool compare_decimals(call_context&, const datum* of, datum& result) {
    return give_comparison<Test>(order_of_decimals(of[0], of[1]), result);
}

using binary = bool (*)(call_context&, const datum&, const datum&, datum&);
template <binary Run>
bool call(call_context& in, const datum* of, datum& result) {
    return Run(in, of[0], of[1], result);
}

using unary = bool (*)(call_context&, const datum&, datum&);
template <unary Run>
bool call_one(call_context& in, const datum* of, datum& result) {
    return Run(in, of[0], result);
}
bool common_logarithm(call_context& in, const datum* of, datum& result) {
    return logarithm(in, decimal_of(10), of[0], result);
}

bool whole_quotient(call_context& in, const datum* of, datum& result) {
    auto exact = of[0];
    if (is_finite(of[0]) && is_finite(of[1])) {
        datum rest;
        if (!decimal_remainder(in, of[0], of[1], rest)) return false;
        if (!subtract_decimals(in, of[0], rest, exact)) return false;
    }
    datum quotient;
    return divide_decimals(in, exact, of[1], quotient) && truncate_decimal(in, quotient, 0, result);
}

bool negate_numeric(call_context& in, const datum* of, datum& result) {
    result = negated_decimal(of[0], in.memory);
    return true;
}
bool absolute_numeric(call_context& in, const datum* of, datum& result) {
    result = sign_of_decimal(of[0]) < 0 ? negated_decimal(of[0], in.memory) : of[0];
    return true;
}
bool sign(call_context&, const datum* of, datum& result) {
    result = form_of(of[0]) == decimal_form::nan ? of[0] : decimal_of(sign_of_decimal(of[0]));
    return true;
}
bool round_to(call_context& in, const datum* of, datum& result) {
    const auto scale =
        std::clamp<std::int64_t>(of[1].integer, -rounding_scale_max, rounding_scale_max);
    return round_decimal(in, of[0], static_cast<int>(scale), result);
}
bool round_whole(call_context& in, const datum* of, datum& result) {
    return round_decimal(in, of[0], 0, result);
}
bool truncate_to(call_context& in, const datum* of, datum& result) {
    const auto scale =
        std::clamp<std::int64_t>(of[1].integer, -rounding_scale_max, rounding_scale_max);
    return truncate_decimal(in, of[0], static_cast<int>(scale), result);
}
bool truncate_whole(call_context& in, const datum* of, datum& result) {
    return truncate_decimal(in, of[0], 0, result);
}
template <bool Up>
bool floor_whole(call_context& in, const datum* of, datum& result) {
    return floor_decimal(in, of[0], Up, result);
}
bool scale_of(call_context&, const datum* of, datum& result) {
    result = is_finite(of[0]) ? integer_datum(of[0].scale) : null_datum();
    return true;
}
bool trim_scale(call_context& in, const datum* of, datum& result) {
    result = trimmed_decimal(of[0], in.memory);
    return true;
}
bool min_scale(call_context& in, const datum* of, datum& result) {
    const auto trimmed = trimmed_decimal(of[0], in.memory);
    result = is_finite(of[0]) ? integer_datum(trimmed.scale) : null_datum();
    return true;
}

bool factorial(call_context& in, const datum* of, datum& result) {
    if (of[0].integer < 0) return in.fail("factorial of a negative number is undefined");
    // Every step keeps its product in the memory of the batch.
    constexpr std::int64_t argument_max = 2000;
    if (of[0].integer > argument_max) return in.fail("value overflows numeric format");
    result = decimal_of(1);
    for (std::int64_t factor = 2; factor <= of[0].integer; ++factor) {
        const auto product = result;
        if (!multiply_decimals(in, product, decimal_of(factor), result)) return false;
    }
    return true;
}

// numeric(precision, scale)
bool fit(call_context& in, const datum* of, datum& result) {
    const auto precision = of[1].integer;
    const auto scale = of[2].integer;
    if (precision < 1 || precision > 1000)
        return in.fail("NUMERIC precision " + std::to_string(precision) +
                       " must be between 1 and 1000");
    if (form_of(of[0]) == decimal_form::nan) return first_argument(in, of, result);
    if (!round_decimal(in, of[0], static_cast<int>(scale), result)) return false;
    datum bound;
    const auto text = "1e" + std::to_string(precision - scale);
    const bool fits = is_finite(result) && read_decimal(text, in.memory, bound) &&
                      order_of_decimals(result, bound) < 0 &&
                      order_of_decimals(result, negated_decimal(bound, in.memory)) > 0;
    return fits || in.fail("numeric field overflow");
}
bool fit_whole(call_context& in, const datum* of, datum& result) {
    const datum all[] = {of[0], of[1], integer_datum(0)};
    return fit(in, all, result);
}

bool decimal_of_text(call_context& in, const datum* of, datum& result) {
    return read_decimal(base::trim(of[0].text(), base::c_whitespace), in.memory, result) ||
           in.fail("invalid input syntax for type numeric: \"" + std::string(of[0].text()) + "\"");
}
bool text_of_numeric(call_context& in, const datum* of, datum& result) {
    result = text_datum(text_of_decimal(of[0], in.memory));
    return true;
}
bool decimal_of_integer(call_context&, const datum* of, datum& result) {
    result = decimal_of(of[0].integer);
    return true;
}
template <class Integer>
bool to_integer(call_context& in, const datum* of, datum& result) {
    const std::string name = sizeof(Integer) == 2   ? "smallint"
                             : sizeof(Integer) == 4 ? "integer"
                                                    : "bigint";
    if (!is_finite(of[0])) {
        const auto* what = form_of(of[0]) == decimal_form::nan ? "NaN" : "infinity";
        return in.fail("cannot convert " + std::string(what) + " to " + name);
    }
    std::int64_t value = 0;
    const bool fits = integer_of_decimal(of[0], value) &&
                      value >= std::numeric_limits<Integer>::min() &&
                      value <= std::numeric_limits<Integer>::max();
    result = integer_datum(value);
    return fits || in.fail(name + " out of range");
}
template <class Real>
bool to_real(call_context& in, const datum* of, datum& result) {
    const auto value = real_of_decimal(of[0]);
    auto rounded = static_cast<Real>(value);
    // Rounding to a double first can move a number across the middle of two reals.
    if (sizeof(Real) == 4 && rounded != value && is_finite(of[0]))
        (void)read_number(text_of_decimal(of[0], in.memory), rounded);
    result = real_datum(rounded);
    const bool fits = !is_finite(of[0]) ||
                      (!std::isinf(rounded) && (rounded != 0 || sign_of_decimal(of[0]) == 0));
    return fits || in.fail("\"" + std::string(text_of_decimal(of[0], in.memory)) +
                           "\" is out of range for type " +
                           (sizeof(Real) == 4 ? "real" : "double precision"));
}
bool decimal_of_double(call_context& in, const datum* of, datum& result) {
    result = decimal_of_real(of[0].real, 15, in.memory);
    return true;
}
bool decimal_of_float(call_context& in, const datum* of, datum& result) {
    result = decimal_of_real(of[0].real, 6, in.memory);
    return true;
}

}  // namespace

std::span<const function> numeric_functions() {
    constexpr type is = {type_id::numeric};
    constexpr type whole = {type_id::int4};
    static constexpr function rows[] = {
        make_function("=", {is, is}, boolean_type, compare_decimals<order_test::equal>),
        make_function("<>", {is, is}, boolean_type, compare_decimals<order_test::unequal>),
        make_function("<", {is, is}, boolean_type, compare_decimals<order_test::less>),
        make_function("<=", {is, is}, boolean_type, compare_decimals<order_test::less_or_equal>),
        make_function(">", {is, is}, boolean_type, compare_decimals<order_test::greater>),
        make_function(">=", {is, is}, boolean_type, compare_decimals<order_test::greater_or_equal>),
        make_function("+", {is, is}, is, call<add_decimals>),
        make_function("-", {is, is}, is, call<subtract_decimals>),
        make_function("*", {is, is}, is, call<multiply_decimals>),
        make_function("/", {is, is}, is, call<divide_decimals>),
        make_function("%", {is, is}, is, call<decimal_remainder>),
        make_function("div", {is, is}, is, whole_quotient),
        make_function("mod", {is, is}, is, call<decimal_remainder>),
        make_function("-", {is}, is, negate_numeric),
        make_function("+", {is}, is, first_argument),
        make_function("@", {is}, is, absolute_numeric),
        make_function("abs", {is}, is, absolute_numeric),
        make_function("sign", {is}, is, sign),
        make_function("round", {is, whole}, is, round_to),
        make_function("round", {is}, is, round_whole),
        make_function("trunc", {is, whole}, is, truncate_to),
        make_function("trunc", {is}, is, truncate_whole),
        make_function("floor", {is}, is, floor_whole<false>),
        make_function("ceil", {is}, is, floor_whole<true>),
        make_function("ceiling", {is}, is, floor_whole<true>),
        make_function("sqrt", {is}, is, call_one<square_root>),
        make_function("exp", {is}, is, call_one<natural_exponential>),
        make_function("ln", {is}, is, call_one<natural_logarithm>),
        make_function("log", {is}, is, common_logarithm),
        make_function("log10", {is}, is, common_logarithm),
        make_function("log", {is, is}, is, call<logarithm>),
        make_function("^", {is, is}, is, call<decimal_power>),
        make_function("power", {is, is}, is, call<decimal_power>),
        make_function("pow", {is, is}, is, call<decimal_power>),
        make_function("factorial", {{type_id::int8}}, is, factorial),
        make_function("scale", {is}, whole, scale_of),
        make_function("min_scale", {is}, whole, min_scale),
        make_function("trim_scale", {is}, is, trim_scale),
        make_function("(numeric)", {is, whole, whole}, is, fit),
        make_function("(numeric)", {is, whole}, is, fit_whole),
    };
    return rows;
}

std::span<const cast> numeric_casts() {
    using id = type_id;
    constexpr auto implicit = cast_context::implicit;
    constexpr auto assignment = cast_context::assignment;
    static constexpr cast rows[] = {
        {id::text, id::numeric, cast_context::written, decimal_of_text},
        {id::numeric, id::text, assignment, text_of_numeric},
        {id::int2, id::numeric, implicit, decimal_of_integer},
        {id::int4, id::numeric, implicit, decimal_of_integer},
        {id::int8, id::numeric, implicit, decimal_of_integer},
        {id::float4, id::numeric, assignment, decimal_of_float},
        {id::float8, id::numeric, assignment, decimal_of_double},
        {id::numeric, id::int2, assignment, to_integer<std::int16_t>},
        {id::numeric, id::int4, assignment, to_integer<std::int32_t>},
        {id::numeric, id::int8, assignment, to_integer<std::int64_t>},
        {id::numeric, id::float4, implicit, to_real<float>},
        {id::numeric, id::float8, implicit, to_real<double>},
    };
    return rows;
}

}  // namespace weir::transforms::sql
