// Floating point as in Postgres: overflow from finite arguments is an error, and output is the
// shortest text that round-trips.
#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <limits>
#include <vector>

#include "base/text/ascii.hpp"
#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/values/number_reader.hpp"

namespace weir::transforms::sql {
namespace {

constexpr const char* overflow = "value out of range: overflow";
constexpr const char* underflow = "value out of range: underflow";

template <class Real>
Real at(const datum* of, int index) {
    return static_cast<Real>(of[index].real);
}

bool give_real(call_context& in, double value, bool may_be_endless, bool may_be_zero,
               datum& result) {
    if (std::isinf(value) && !may_be_endless) return in.fail(overflow);
    if (value == 0 && !may_be_zero) return in.fail(underflow);
    result.real = value;
    return true;
}

template <class Real>
bool add_reals(call_context& in, const datum* of, datum& result) {
    const auto left = at<Real>(of, 0);
    const auto right = at<Real>(of, 1);
    return give_real(in, left + right, std::isinf(left) || std::isinf(right), true, result);
}
template <class Real>
bool subtract_reals(call_context& in, const datum* of, datum& result) {
    const auto left = at<Real>(of, 0);
    const auto right = at<Real>(of, 1);
    return give_real(in, left - right, std::isinf(left) || std::isinf(right), true, result);
}
template <class Real>
bool multiply_reals(call_context& in, const datum* of, datum& result) {
    const auto left = at<Real>(of, 0);
    const auto right = at<Real>(of, 1);
    return give_real(in, left * right, std::isinf(left) || std::isinf(right),
                     left == 0 || right == 0, result);
}
template <class Real>
bool divide_reals(call_context& in, const datum* of, datum& result) {
    const auto left = at<Real>(of, 0);
    const auto right = at<Real>(of, 1);
    if (right == 0 && !std::isnan(left)) return in.fail("division by zero");
    return give_real(in, left / right, std::isinf(left), left == 0 || std::isinf(right), result);
}
bool negate_real(call_context&, const datum* of, datum& result) {
    result.real = -of[0].real;
    return true;
}
bool absolute_real(call_context&, const datum* of, datum& result) {
    result.real = std::fabs(of[0].real);
    return true;
}

using one_argument = double (*)(double);
template <one_argument Run>
bool call_real(call_context&, const datum* of, datum& result) {
    result.real = Run(of[0].real);
    return true;
}
double sign_of_real(double of) {
    return of > 0 ? 1 : of < 0 ? -1 : 0;
}
double degrees(double of) {
    return of / (M_PI / 180);
}
double radians(double of) {
    return of * (M_PI / 180);
}

template <one_argument Run>
bool scaled_angle(call_context& in, const datum* of, datum& result) {
    return give_real(in, Run(of[0].real), std::isinf(of[0].real), of[0].real == 0, result);
}
double cotangent(double of) {
    return 1 / std::tan(of);
}
bool area_cosine(call_context& in, const datum* of, datum& result) {
    if (of[0].real < 1) return in.fail("input is out of range");
    result.real = std::acosh(of[0].real);
    return true;
}

// Endless angles have no sine.
template <one_argument Run>
bool angle(call_context& in, const datum* of, datum& result) {
    if (std::isinf(of[0].real)) return in.fail("input is out of range");
    result.real = Run(of[0].real);
    return true;
}
// From -1 to 1.
template <one_argument Run>
bool of_ratio(call_context& in, const datum* of, datum& result) {
    if (of[0].real < -1 || of[0].real > 1) return in.fail("input is out of range");
    result.real = Run(of[0].real);
    return true;
}

bool real_square_root(call_context& in, const datum* of, datum& result) {
    if (of[0].real < 0) return in.fail("cannot take square root of a negative number");
    result.real = std::sqrt(of[0].real);
    return true;
}
template <one_argument Run>
bool real_logarithm(call_context& in, const datum* of, datum& result) {
    if (of[0].real == 0) return in.fail("cannot take logarithm of zero");
    if (of[0].real < 0) return in.fail("cannot take logarithm of a negative number");
    result.real = Run(of[0].real);
    return true;
}
bool exponential(call_context& in, const datum* of, datum& result) {
    const auto exponent = of[0].real;
    return give_real(in, std::exp(exponent), std::isinf(exponent), std::isinf(exponent), result);
}
bool power(call_context& in, const datum* of, datum& result) {
    const auto base = of[0].real;
    const auto exponent = of[1].real;
    if (base == 0 && exponent < 0) return in.fail("zero raised to a negative power is undefined");
    if (base < 0 && std::isfinite(exponent) && std::floor(exponent) != exponent)
        return in.fail("a negative number raised to a non-integer power yields a complex result");
    const bool is_endless = std::isinf(base) || std::isinf(exponent);
    return give_real(in, std::pow(base, exponent), is_endless, is_endless || base == 0, result);
}
bool arc_tangent(call_context&, const datum* of, datum& result) {
    result.real = std::atan2(of[0].real, of[1].real);
    return true;
}
bool pi(call_context&, const datum*, datum& result) {
    result.real = M_PI;
    return true;
}

// ---- casts -------------------------------------------------------------------------------------

// Whether it is as far from `value` as from the next number: readers disagree what it means.
template <class Real>
bool is_between_two(const char* text, Real value) {
    const auto read = std::strtold(text, nullptr);
    const auto beside = std::nextafter(value, read > value ? std::numeric_limits<Real>::max()
                                                           : std::numeric_limits<Real>::lowest());
    return read != value && read - value == static_cast<long double>(beside) - read;
}

// %g with as many digits as are needed; from 15 digits on (6 of a real) with an exponent.
template <class Real>
bool text_of_real(call_context& in, const datum* of, datum& result) {
    const auto value = at<Real>(of, 0);
    if (!std::isfinite(value)) {
        result = text_datum(std::isnan(value) ? "NaN" : value > 0 ? "Infinity" : "-Infinity");
        return true;
    }
    char text[64];
    constexpr auto scientific = std::chars_format::scientific;
    auto* end = std::to_chars(text, text + sizeof text - 1, value, scientific).ptr;
    *end = '\0';
    const auto* mark = std::find(text, end, 'e');
    // Below 1e15, a number halfway between two doubles has more digits than any shortest text.
    const bool may_be_halfway = sizeof(Real) == 4 || std::fabs(value) >= 1e15;
    for (int digits = 1; may_be_halfway && is_between_two(text, value); ++digits) {
        do {
            end = std::to_chars(text, text + sizeof text - 1, value, scientific, digits).ptr;
            *end = '\0';
        } while (static_cast<Real>(std::strtold(text, nullptr)) != value && ++digits < 20);
        mark = std::find(text, end, 'e');
    }
    int exponent = 0;
    std::from_chars(mark + (mark[1] == '+' ? 2 : 1), end, exponent);
    constexpr int digits = std::numeric_limits<Real>::digits10;
    if (exponent >= -4 && exponent < digits)
        end = std::to_chars(text, text + sizeof text, value, std::chars_format::fixed).ptr;
    result = text_datum(in.memory.copy({text, end}));
    return true;
}

template <class Real>
bool real_of_text(call_context& in, const datum* of, datum& result) {
    const auto* name = sizeof(Real) == 4 ? "real" : "double precision";
    const std::string_view text(base::trim(of[0].text(), base::c_whitespace));
    Real value = 0;
    const auto error = read_number(text, value);
    if (error == number_error::range)
        return in.fail("\"" + std::string(text) + "\" is out of range for type " + name);
    if (error == number_error::syntax)
        return in.fail("invalid input syntax for type " + std::string(name) + ": \"" +
                       std::string(of[0].text()) + "\"");
    result.real = value;
    return true;
}

bool real_of_integer(call_context&, const datum* of, datum& result) {
    result.real = static_cast<double>(of[0].integer);
    return true;
}
bool float_of_integer(call_context&, const datum* of, datum& result) {
    result.real = static_cast<float>(of[0].integer);
    return true;
}
bool float_of_double(call_context& in, const datum* of, datum& result) {
    const auto value = static_cast<float>(of[0].real);
    return give_real(in, value, std::isinf(of[0].real), of[0].real == 0, result);
}

// Halves to the even neighbour.
template <class Integer>
bool integer_of_real(call_context& in, const datum* of, datum& result) {
    const auto value = std::rint(of[0].real);
    const auto least = static_cast<double>(std::numeric_limits<Integer>::min());
    if (!(value >= least && value < -least)) {
        const std::string name = sizeof(Integer) == 2   ? "smallint"
                                 : sizeof(Integer) == 4 ? "integer"
                                                        : "bigint";
        return in.fail(name + " out of range");
    }
    result.integer = static_cast<std::int64_t>(value);
    return true;
}

template <class Real>
void add_operators(type left, type right, std::vector<function>& into) {
    constexpr type is = {sizeof(Real) == 4 ? type_id::float4 : type_id::float8};
    into.push_back(make_function("+", {left, right}, is, add_reals<Real>));
    into.push_back(make_function("-", {left, right}, is, subtract_reals<Real>));
    into.push_back(make_function("*", {left, right}, is, multiply_reals<Real>));
    into.push_back(make_function("/", {left, right}, is, divide_reals<Real>));
}

template <class Real>
void add_arithmetic(type_id id, std::vector<function>& into) {
    const type is = {id};
    add_operators<Real>(is, is, into);
    into.push_back(make_function("-", {is}, is, negate_real));
    into.push_back(make_function("+", {is}, is, first_argument));
    into.push_back(make_function("@", {is}, is, absolute_real));
    into.push_back(make_function("abs", {is}, is, absolute_real));
}

}  // namespace

std::span<const function> real_functions() {
    static const auto made = [] {
        std::vector<function> out;
        add_arithmetic<float>(type_id::float4, out);
        add_arithmetic<double>(type_id::float8, out);
        constexpr type is = {type_id::float8};
        // With these rows, a real and an integer or numeric are computed in double precision.
        add_operators<double>({type_id::float4}, is, out);
        add_operators<double>(is, {type_id::float4}, out);
        const std::pair<std::string_view, call_function> of_one[] = {
            {"ceil", call_real<std::ceil>},
            {"ceiling", call_real<std::ceil>},
            {"floor", call_real<std::floor>},
            {"round", call_real<std::rint>},
            {"trunc", call_real<std::trunc>},
            {"sign", call_real<sign_of_real>},
            {"sqrt", real_square_root},
            {"|/", real_square_root},
            {"cbrt", call_real<std::cbrt>},
            {"||/", call_real<std::cbrt>},
            {"exp", exponential},
            {"ln", real_logarithm<std::log>},
            {"log", real_logarithm<std::log10>},
            {"log10", real_logarithm<std::log10>},
            {"degrees", scaled_angle<degrees>},
            {"radians", scaled_angle<radians>},
            {"sin", angle<std::sin>},
            {"cos", angle<std::cos>},
            {"tan", angle<std::tan>},
            {"cot", angle<cotangent>},
            {"asin", of_ratio<std::asin>},
            {"acos", of_ratio<std::acos>},
            {"atan", call_real<std::atan>},
            {"sinh", call_real<std::sinh>},
            {"cosh", call_real<std::cosh>},
            {"tanh", call_real<std::tanh>},
            {"asinh", call_real<std::asinh>},
            {"acosh", area_cosine},
            {"atanh", of_ratio<std::atanh>},
        };
        for (const auto& [name, run] : of_one)
            out.push_back(make_function(name, {is}, is, run));
        for (const std::string_view name : {"^", "power", "pow"})
            out.push_back(make_function(name, {is, is}, is, power));
        out.push_back(make_function("atan2", {is, is}, is, arc_tangent));
        out.push_back(make_function("pi", {}, is, pi));
        return out;
    }();
    return made;
}

std::span<const cast> real_casts() {
    using id = type_id;
    constexpr auto implicit = cast_context::implicit;
    constexpr auto assignment = cast_context::assignment;
    static constexpr cast rows[] = {
        {id::text, id::float4, cast_context::written, real_of_text<float>},
        {id::text, id::float8, cast_context::written, real_of_text<double>},
        {id::float4, id::text, assignment, text_of_real<float>},
        {id::float8, id::text, assignment, text_of_real<double>},
        {id::float4, id::float8, implicit, nullptr},
        {id::float8, id::float4, assignment, float_of_double},
        {id::int2, id::float4, implicit, float_of_integer},
        {id::int4, id::float4, implicit, float_of_integer},
        {id::int8, id::float4, implicit, float_of_integer},
        {id::int2, id::float8, implicit, real_of_integer},
        {id::int4, id::float8, implicit, real_of_integer},
        {id::int8, id::float8, implicit, real_of_integer},
        {id::float4, id::int2, assignment, integer_of_real<std::int16_t>},
        {id::float4, id::int4, assignment, integer_of_real<std::int32_t>},
        {id::float4, id::int8, assignment, integer_of_real<std::int64_t>},
        {id::float8, id::int2, assignment, integer_of_real<std::int16_t>},
        {id::float8, id::int4, assignment, integer_of_real<std::int32_t>},
        {id::float8, id::int8, assignment, integer_of_real<std::int64_t>},
    };
    return rows;
}

}  // namespace weir::transforms::sql
