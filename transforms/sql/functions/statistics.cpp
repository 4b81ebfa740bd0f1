// The steps that complete variances, window functions and subqueries. SQL cannot name them. Pure.
#include <algorithm>

#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/values/decimal.hpp"

namespace weir::transforms::sql {
namespace {

// 17 digits tell all floats apart.
bool precise_decimal(call_context& in, const datum* arguments, datum& result) {
    result = decimal_of_real(arguments[0].real, 17, in.memory);
    return true;
}

// The arguments are the count, the sum, the sum of the squares, and whether it is of a sample. As
// in Postgres, the only rounding is that of the division.
bool variance_of(call_context& in, const datum* arguments, datum& result) {
    const auto count = decimal_of(arguments[0].integer);
    const auto freedom = arguments[0].integer - arguments[3].integer;
    result = null_datum();
    if (freedom <= 0) return true;
    datum squares;
    datum square;
    datum spread;
    datum divisor;
    if (!multiply_decimals(in, count, arguments[2], squares) ||
        !multiply_decimals(in, arguments[1], arguments[1], square) ||
        !subtract_decimals(in, squares, square, spread) ||
        !multiply_decimals(in, count, decimal_of(freedom), divisor))
        return false;
    result = decimal_of(0);
    return (is_finite(spread) && sign_of_decimal(spread) == 0) ||
           divide_decimals(in, spread, divisor, result);
}

bool deviation_of(call_context& in, const datum* arguments, datum& result) {
    datum variance;
    datum root;
    if (!variance_of(in, arguments, variance)) return false;
    result = variance;
    if (variance.is_null || !is_finite(variance)) return true;
    return square_root(in, variance, root) && round_decimal(in, root, variance.scale, result);
}

bool is_only_row(call_context& in, const datum* arguments, datum& result) {
    result = boolean_datum(true);
    return arguments[0].integer <= 1 ||
           in.fail("more than one row returned by a subquery used as an expression");
}

// In the following, the arguments are a position from 1 and the size of the partition.
bool percent_rank_of(call_context&, const datum* arguments, datum& result) {
    const auto others = std::max<std::int64_t>(arguments[1].integer - 1, 1);
    result =
        real_datum(static_cast<double>(arguments[0].integer - 1) / static_cast<double>(others));
    return true;
}

bool cume_dist_of(call_context&, const datum* arguments, datum& result) {
    result = real_datum(static_cast<double>(arguments[0].integer) /
                        static_cast<double>(arguments[1].integer));
    return true;
}

// The first buckets have one row more than the others.
bool ntile_of(call_context& in, const datum* arguments, datum& result) {
    const auto buckets = arguments[2].integer;
    if (buckets <= 0) return in.fail("argument of ntile must be greater than zero");
    const auto index = arguments[0].integer - 1;
    const auto size = arguments[1].integer / buckets;
    const auto larger = arguments[1].integer % buckets;
    const bool is_in_larger = size == 0 || index < larger * (size + 1);
    result = integer_datum(1 + (is_in_larger ? index / (size + 1) : (index - larger) / size));
    return true;
}

}  // namespace

std::span<const function> statistics_functions() {
    constexpr type count = {type_id::int8};
    constexpr type exact = {type_id::numeric};
    constexpr type real = {type_id::float8};
    constexpr type small = {type_id::int4};
    static constexpr function rows[] = {
        make_function("(precise)", {real}, exact, precise_decimal),
        make_function("(variance)", {count, exact, exact, boolean_type}, exact, variance_of),
        make_function("(stddev)", {count, exact, exact, boolean_type}, exact, deviation_of),
        make_function("(only row)", {count}, boolean_type, is_only_row),
        make_function("(percent_rank)", {count, count}, real, percent_rank_of),
        make_function("(cume_dist)", {count, count}, real, cume_dist_of),
        make_function("(ntile)", {count, count, small}, small, ntile_of),
    };
    return rows;
}

}  // namespace weir::transforms::sql
