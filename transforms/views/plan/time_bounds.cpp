#include "transforms/views/plan/time_bounds.hpp"

#include <algorithm>

#include "transforms/sql/values/moment.hpp"

namespace weir::transforms::views {
namespace {

struct shifted_time {
    const expression* time;
    std::int64_t shift_us = 0;
};

// time + interval, interval + time or time - interval
shifted_time shift_of(const expression& of) {
    if (of.kind != sql::expression_kind::call || of.arguments.size() != 2) return {&of};
    const bool adds = of.function->name == "+";
    const std::size_t side = adds && of.arguments[0].is_constant() ? 0 : 1;
    const auto& length = of.arguments[side];
    if (!adds && of.function->name != "-") return {&of};
    if (!length.is_constant() || length.type != sql::type{sql::type_id::interval}) return {&of};
    const auto shift = sql::interval_length(length.constant);
    const bool fits = shift < time_us_max / 4 && shift > -time_us_max / 4;
    if (length.constant.is_null || length.constant.months != 0 || !fits) return {&of};
    return {&of.arguments[1 - side], static_cast<std::int64_t>(adds ? shift : -shift)};
}

// times[1] - times[0] is at least, or at most, `limit_us`.
struct time_limit {
    const expression* condition;
    std::array<const expression*, 2> times;
    std::int64_t limit_us;
    bool is_low;

    bool has_time_type() const {
        return std::ranges::all_of(times, [](const expression* each) {
            return each->type == sql::type{sql::type_id::timestamptz} ||
                   each->type == sql::type{sql::type_id::timestamp};
        });
    }
};

std::optional<time_limit> limit_of(const plan& in, const plan_node& join, const expression& of) {
    const auto sign = comparison_of(of);
    if (sign.empty() || sign == "=") return std::nullopt;
    const std::size_t right_side = in.provides(*join.inputs[1], of.arguments[0]) ? 0 : 1;
    const auto left = shift_of(of.arguments[1 - right_side]);
    const auto right = shift_of(of.arguments[right_side]);
    if (!in.provides(*join.inputs[0], *left.time) || !in.provides(*join.inputs[1], *right.time))
        return std::nullopt;
    const bool is_low = (sign.front() == '>') == (right_side == 0);
    const int strictness = sign.ends_with('=') ? 0 : is_low ? 1 : -1;
    return time_limit{
        &of, {left.time, right.time}, left.shift_us - right.shift_us + strictness, is_low};
}

// Two members of JSON records are compared as jsonb. Beside a bound with an interval, they are
// meant as times.
bool has_same_times(const time_limit& typed, const time_limit& other) {
    return std::ranges::equal(typed.times, other.times, [](const auto* left, const auto* right) {
        if (right->type.id != sql::type_id::jsonb) return sql::is_same_value(*left, *right);
        return sql::is_same_value(without_casts(*left), without_casts(*right));
    });
}

}  // namespace

std::optional<time_bounds> find_time_bounds(const plan& in, const plan_node& join) {
    std::vector<time_limit> limits;
    for (const auto& each : join.conditions) {
        if (const auto found = limit_of(in, join, each)) limits.push_back(*found);
    }
    for (const auto& typed : limits) {
        const auto other = std::ranges::find_if(limits, [&](const time_limit& each) {
            return each.is_low != typed.is_low && has_same_times(typed, each);
        });
        if (!typed.has_time_type() || other == limits.end()) continue;
        time_bounds out{.times = {*typed.times[0], *typed.times[1]},
                        .low_us = typed.is_low ? typed.limit_us : other->limit_us,
                        .high_us = typed.is_low ? other->limit_us : typed.limit_us};
        for (const auto& each : join.conditions) {
            if (&each != typed.condition && &each != other->condition)
                out.other_conditions.push_back(each);
        }
        return out;
    }
    return std::nullopt;
}

}  // namespace weir::transforms::views
