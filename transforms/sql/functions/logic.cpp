// Comparisons and boolean casts. Types that are not ordered by number or bytes define their
// comparisons in their own files.
#include <algorithm>
#include <cmath>

#include "base/text/ascii.hpp"
#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/functions/stored_value.hpp"

namespace weir::transforms::sql {
namespace {

int order_of_integers(const datum& left, const datum& right) {
    return left.integer < right.integer ? -1 : left.integer > right.integer ? 1 : 0;
}
// NaN equals itself and is above all others.
int order_of_reals(const datum& left, const datum& right) {
    if (std::isnan(left.real) || std::isnan(right.real))
        return static_cast<int>(std::isnan(left.real)) - static_cast<int>(std::isnan(right.real));
    return left.real < right.real ? -1 : left.real > right.real ? 1 : 0;
}
int order_of_bytes(const datum& left, const datum& right) {
    return left.text().compare(right.text());
}

using order_function = int (*)(const datum&, const datum&);

template <order_function Order, order_test Test>
bool compare(call_context&, const datum* arguments, datum& result) {
    return give_comparison<Test>(Order(arguments[0], arguments[1]), result);
}

template <order_function Order>
void add_comparisons(std::array<type_id, 2> of, std::vector<function>& into) {
    const auto add = [&](std::string_view sign, call_function run) {
        into.push_back(make_function(sign, {{of[0]}, {of[1]}}, boolean_type, run));
    };
    add("=", compare<Order, order_test::equal>);
    add("<>", compare<Order, order_test::unequal>);
    add("<", compare<Order, order_test::less>);
    add("<=", compare<Order, order_test::less_or_equal>);
    add(">", compare<Order, order_test::greater>);
    add(">=", compare<Order, order_test::greater_or_equal>);
}

// Any beginning of true, false, yes, no; on, of(f); 1, 0; in any case.
bool boolean_of_text(call_context& in, const datum* arguments, datum& result) {
    const auto text = base::lower(base::trim(arguments[0].text(), base::c_whitespace));
    const auto begins = [&](std::string_view word, std::size_t least) {
        return text.size() >= least && word.starts_with(text);
    };
    const bool is_true = begins("true", 1) || begins("yes", 1) || text == "on" || text == "1";
    const bool is_false = begins("false", 1) || begins("no", 1) || begins("off", 2) || text == "0";
    if (!is_true && !is_false) {
        return in.fail("invalid input syntax for type boolean: \"" +
                       std::string(arguments[0].text()) + "\"");
    }
    result.integer = is_true ? 1 : 0;
    return true;
}

bool text_of_boolean(call_context&, const datum* arguments, datum& result) {
    result = text_datum(arguments[0].integer != 0 ? "true" : "false");
    return true;
}

bool integer_of_boolean(call_context&, const datum* arguments, datum& result) {
    result.integer = arguments[0].integer;
    return true;
}
bool boolean_of_integer(call_context&, const datum* arguments, datum& result) {
    result.integer = arguments[0].integer != 0 ? 1 : 0;
    return true;
}

// GREATEST and LEAST leave out nulls.
template <bool Greatest>
bool extreme(call_context& in, const datum* arguments, datum& result) {
    result = null_datum();
    for (std::size_t index = 0; index < in.types.size(); ++index) {
        const auto& each = arguments[index];
        if (each.is_null) continue;
        const int order =
            result.is_null ? 0 : order_of(each, result, in.result, in.memory) * (Greatest ? 1 : -1);
        if (result.is_null || order > 0) result = each;
    }
    return true;
}

template <bool Null>
bool count_nulls(call_context& in, const datum* arguments, datum& result) {
    result.integer =
        std::ranges::count(std::span(arguments, in.types.size()), Null, &datum::is_null);
    return true;
}

constexpr function over_any(function of) {
    of.is_strict = false;
    of.is_variadic = true;
    of.mixes_types = of.result.id != type_id::any;
    return of;
}

}  // namespace

std::span<const function> logic_functions() {
    static const auto made = [] {
        std::vector<function> out;
        for (const auto each :
             {type_id::boolean, type_id::int2, type_id::int4, type_id::int8, type_id::date,
              type_id::time, type_id::timestamp, type_id::timestamptz})
            add_comparisons<order_of_integers>({each, each}, out);
        // With the mixed rows, a real is compared with other numbers in double precision.
        for (const auto left : {type_id::float4, type_id::float8}) {
            for (const auto right : {type_id::float4, type_id::float8})
                add_comparisons<order_of_reals>({left, right}, out);
        }
        for (const auto each : {type_id::text, type_id::bytea, type_id::uuid})
            add_comparisons<order_of_bytes>({each, each}, out);
        constexpr type any = {type_id::any};
        out.push_back(over_any(make_function("(greatest)", {any}, any, extreme<true>)));
        out.push_back(over_any(make_function("(least)", {any}, any, extreme<false>)));
        out.push_back(
            over_any(make_function("num_nulls", {any}, {type_id::int4}, count_nulls<true>)));
        out.push_back(
            over_any(make_function("num_nonnulls", {any}, {type_id::int4}, count_nulls<false>)));
        return out;
    }();
    return made;
}

std::span<const cast> logic_casts() {
    static constexpr cast rows[] = {
        {type_id::text, type_id::boolean, cast_context::written, boolean_of_text},
        {type_id::boolean, type_id::text, cast_context::assignment, text_of_boolean},
        {type_id::boolean, type_id::int4, cast_context::written, integer_of_boolean},
        {type_id::int4, type_id::boolean, cast_context::written, boolean_of_integer},
    };
    return rows;
}

}  // namespace weir::transforms::sql
