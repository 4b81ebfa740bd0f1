// Integers: arithmetic that says when a result does not fit.
#include <charconv>
#include <limits>
#include <numeric>
#include <vector>

#include "base/text/ascii.hpp"
#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/values/number_reader.hpp"

namespace weir::transforms::sql {
namespace {

std::string_view name_of_integer(std::size_t size) {
    return size == 2 ? "smallint" : size == 4 ? "integer" : "bigint";
}

template <class Integer>
bool store(call_context& in, std::int64_t value, bool overflows, datum& result) {
    if (overflows || value < std::numeric_limits<Integer>::min() ||
        value > std::numeric_limits<Integer>::max())
        return in.fail(std::string(name_of_integer(sizeof(Integer))) + " out of range");
    result.integer = value;
    return true;
}

template <class Integer>
bool add_integers(call_context& in, const datum* of, datum& result) {
    std::int64_t value = 0;
    const bool overflows = __builtin_add_overflow(of[0].integer, of[1].integer, &value);
    return store<Integer>(in, value, overflows, result);
}
template <class Integer>
bool subtract(call_context& in, const datum* of, datum& result) {
    std::int64_t value = 0;
    const bool overflows = __builtin_sub_overflow(of[0].integer, of[1].integer, &value);
    return store<Integer>(in, value, overflows, result);
}
template <class Integer>
bool multiply(call_context& in, const datum* of, datum& result) {
    std::int64_t value = 0;
    const bool overflows = __builtin_mul_overflow(of[0].integer, of[1].integer, &value);
    return store<Integer>(in, value, overflows, result);
}
template <class Integer>
bool divide(call_context& in, const datum* of, datum& result) {
    if (of[1].integer == 0) return in.fail("division by zero");
    const bool overflows =
        of[1].integer == -1 && of[0].integer == std::numeric_limits<std::int64_t>::min();
    return store<Integer>(in, overflows ? 0 : of[0].integer / of[1].integer, overflows, result);
}
template <class Integer>
bool absolute(call_context& in, const datum* of, datum& result) {
    const auto value = of[0].integer;
    const bool overflows = value == std::numeric_limits<std::int64_t>::min();
    return store<Integer>(in, value < 0 && !overflows ? -value : value, overflows, result);
}
enum class bits : std::uint8_t { both, either, one };
template <bits Which>
bool combine(call_context&, const datum* of, datum& result) {
    const auto left = of[0].integer;
    const auto right = of[1].integer;
    result.integer = Which == bits::both     ? left & right
                     : Which == bits::either ? left | right
                                             : left ^ right;
    return true;
}
bool invert(call_context&, const datum* of, datum& result) {
    result.integer = ~of[0].integer;
    return true;
}
// The machine looks at the lowest bits of the distance only, and so does Postgres.
template <class Integer, bool Left>
bool shift(call_context&, const datum* of, datum& result) {
    constexpr int distance_max = sizeof(Integer) == 8 ? 63 : 31;
    const auto by = of[1].integer & distance_max;
    const auto value = static_cast<Integer>(of[0].integer);
    const auto moved = static_cast<std::uint64_t>(value) << by;
    result.integer = Left ? static_cast<Integer>(moved) : static_cast<Integer>(value >> by);
    return true;
}
template <class Integer>
bool greatest_divisor(call_context& in, const datum* of, datum& result) {
    const auto size = [](std::int64_t value) {
        return value < 0 ? -static_cast<std::uint64_t>(value) : static_cast<std::uint64_t>(value);
    };
    const auto found = std::gcd(size(of[0].integer), size(of[1].integer));
    constexpr auto most = static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max());
    return store<Integer>(in, static_cast<std::int64_t>(found), found > most, result);
}
template <class Integer>
bool least_multiple(call_context& in, const datum* of, datum& result) {
    result.integer = 0;
    if (of[0].integer == 0 || of[1].integer == 0) return true;
    datum divisor;
    if (!greatest_divisor<std::int64_t>(in, of, divisor)) return in.fail("bigint out of range");
    std::int64_t value = 0;
    const bool overflows =
        __builtin_mul_overflow(of[0].integer / divisor.integer, of[1].integer, &value) ||
        value == std::numeric_limits<std::int64_t>::min();
    return store<Integer>(in, value < 0 && !overflows ? -value : value, overflows, result);
}
bool remainder(call_context& in, const datum* of, datum& result) {
    if (of[1].integer == 0) return in.fail("division by zero");
    result.integer = of[1].integer == -1 ? 0 : of[0].integer % of[1].integer;
    return true;
}
template <class Integer>
bool negate(call_context& in, const datum* of, datum& result) {
    std::int64_t value = 0;
    const bool overflows = __builtin_sub_overflow(std::int64_t{0}, of[0].integer, &value);
    return store<Integer>(in, value, overflows, result);
}

template <class Integer>
void add_integer_rows(type_id id, std::vector<function>& into) {
    const type is = {id};
    into.push_back(make_function("+", {is, is}, is, add_integers<Integer>));
    into.push_back(make_function("-", {is, is}, is, subtract<Integer>));
    into.push_back(make_function("*", {is, is}, is, multiply<Integer>));
    into.push_back(make_function("/", {is, is}, is, divide<Integer>));
    into.push_back(make_function("%", {is, is}, is, remainder));
    into.push_back(make_function("mod", {is, is}, is, remainder));
    into.push_back(make_function("-", {is}, is, negate<Integer>));
    into.push_back(make_function("+", {is}, is, first_argument));
    into.push_back(make_function("@", {is}, is, absolute<Integer>));
    into.push_back(make_function("abs", {is}, is, absolute<Integer>));
    into.push_back(make_function("&", {is, is}, is, combine<bits::both>));
    into.push_back(make_function("|", {is, is}, is, combine<bits::either>));
    into.push_back(make_function("#", {is, is}, is, combine<bits::one>));
    into.push_back(make_function("~", {is}, is, invert));
    constexpr type distance = {type_id::int4};
    into.push_back(make_function("<<", {is, distance}, is, shift<Integer, true>));
    into.push_back(make_function(">>", {is, distance}, is, shift<Integer, false>));
    if (id == type_id::int2) return;
    into.push_back(make_function("gcd", {is, is}, is, greatest_divisor<Integer>));
    into.push_back(make_function("lcm", {is, is}, is, least_multiple<Integer>));
}

template <class Integer>
bool integer_of_text(call_context& in, const datum* of, datum& result) {
    const auto text = of[0].text();
    const auto name = std::string(name_of_integer(sizeof(Integer)));
    Integer value = 0;
    const auto error = read_number(base::trim(text, base::c_whitespace), value);
    if (error == number_error::range)
        return in.fail("value \"" + std::string(text) + "\" is out of range for type " + name);
    if (error == number_error::syntax)
        return in.fail("invalid input syntax for type " + name + ": \"" + std::string(text) + "\"");
    result.integer = value;
    return true;
}

bool text_of_integer(call_context& in, const datum* of, datum& result) {
    const auto room = in.memory.take_array<char>(20);
    const auto made = std::to_chars(room.data(), room.data() + room.size(), of[0].integer);
    result = text_datum({room.data(), made.ptr});
    return true;
}

template <class Integer>
bool narrowed(call_context& in, const datum* of, datum& result) {
    return store<Integer>(in, of[0].integer, false, result);
}

}  // namespace

std::span<const function> number_functions() {
    static const auto made = [] {
        std::vector<function> out;
        add_integer_rows<std::int16_t>(type_id::int2, out);
        add_integer_rows<std::int32_t>(type_id::int4, out);
        add_integer_rows<std::int64_t>(type_id::int8, out);
        return out;
    }();
    return made;
}

std::span<const cast> number_casts() {
    using id = type_id;
    constexpr auto implicit = cast_context::implicit;
    constexpr auto assignment = cast_context::assignment;
    static constexpr cast rows[] = {
        {id::int2, id::int4, implicit, nullptr},
        {id::int2, id::int8, implicit, nullptr},
        {id::int4, id::int8, implicit, nullptr},
        {id::int4, id::int2, assignment, narrowed<std::int16_t>},
        {id::int8, id::int2, assignment, narrowed<std::int16_t>},
        {id::int8, id::int4, assignment, narrowed<std::int32_t>},
        {id::text, id::int2, cast_context::written, integer_of_text<std::int16_t>},
        {id::text, id::int4, cast_context::written, integer_of_text<std::int32_t>},
        {id::text, id::int8, cast_context::written, integer_of_text<std::int64_t>},
        {id::int2, id::text, assignment, text_of_integer},
        {id::int4, id::text, assignment, text_of_integer},
        {id::int8, id::text, assignment, text_of_integer},
    };
    return rows;
}

}  // namespace weir::transforms::sql
