#include "transforms/views/plan/clock_planning.hpp"

#include <algorithm>

namespace weir::transforms::views {
namespace {

// row_value sign limit
struct clock_test {
    std::vector<expression> sides;
    std::string sign;
};

bool reads_only_now(const expression& value) {
    return reads_now(value) && slots_read(value).empty();
}

std::string mirrored_sign(std::string sign) {
    if (sign != "<>" && sign != "=") sign.front() = sign.front() == '<' ? '>' : '<';
    return sign;
}

// now() - t < '1 day' is t > now() - '1 day'. With months, the two would differ.
std::optional<clock_test> age_test(plan& in, const expression& age, const expression& length,
                                   const std::string& sign) {
    if (age.kind != sql::expression_kind::call || age.function->name != "-" ||
        age.arguments.size() != 2 || !reads_only_now(age.arguments[0]) ||
        reads_now(age.arguments[1]) || !length.is_constant() ||
        sql::category_of(age.arguments[1].type) != sql::type_category::datetime)
        return std::nullopt;
    const bool is_interval = length.type == sql::type{sql::type_id::interval};
    if ((is_interval && length.constant.months != 0) ||
        age.arguments[0].type.id == sql::type_id::time)
        return std::nullopt;
    sql::no_names none;
    auto limit = sql::binder(none, in.state.constants)
                     .bind_call_of("-", age.at, {age.arguments[0], length}, true);
    if (!limit) return std::nullopt;
    return clock_test{{age.arguments[1], std::move(*limit)}, mirrored_sign(sign)};
}

std::optional<clock_test> clock_test_of(plan& in, const expression& value) {
    if (value.kind != sql::expression_kind::call || !sql::is_comparison(value.function->name))
        return std::nullopt;
    for (std::size_t side = 0; side < 2; ++side) {
        const auto& one = value.arguments[side];
        const auto& two = value.arguments[1 - side];
        std::string sign(value.function->name);
        if (side == 1) sign = mirrored_sign(sign);
        if (!reads_now(one) && reads_only_now(two)) return clock_test{{one, two}, sign};
        if (auto found = reads_only_now(one) ? std::nullopt : age_test(in, one, two, sign))
            return found;
    }
    return std::nullopt;
}

// Below the joins, the node stores fewer rows.
plan_node** lowest_place(const plan& in, plan_node** place, const expression& value) {
    const auto& join = (*place)->join;
    if ((*place)->kind != plan_kind::join || join.kind == join_kind::full) return place;
    auto& inputs = (*place)->inputs;
    if (in.provides(*inputs[0], value)) return lowest_place(in, inputs.data(), value);
    const bool is_right = join.kind == join_kind::inner && in.provides(*inputs[1], value);
    return is_right ? lowest_place(in, &inputs[1], value) : place;
}

}  // namespace

bool reads_now(const expression& value) {
    if (value.function != nullptr && sql::is_clock_function(value.function->name)) return true;
    return std::ranges::any_of(value.arguments, reads_now);
}

void plan_clock_tests(plan& in, plan_node*& place, expression& value, bool is_join_condition) {
    if (!reads_now(value) || !in.check_size(value.at)) return;
    auto test = clock_test_of(in, value);
    if (!test || !convert_alike(in, test->sides)) {
        for (auto& each : value.arguments)
            plan_clock_tests(in, place, each, is_join_condition);
        return;
    }
    auto& tested = test->sides.front();
    auto** target = &place;
    if (is_join_condition) {
        const auto side = std::ranges::find_if(
            place->inputs, [&](const plan_node* each) { return in.provides(*each, tested); });
        if (side == place->inputs.end()) return;
        target = &*side;
    }
    target = lowest_place(in, target, tested);
    auto& compute = in.add_above(*target, plan_kind::compute, value.at);
    auto& node = in.add_above(*target, plan_kind::clock, value.at);
    node.group = {in.assign(compute, std::move(tested))};
    node.details = clock_plan{std::move(test->sign), std::move(test->sides.back())};
    node.into = in.add_slot(sql::boolean_type, "", node);
    value = in.read(node.into, value.at);
}

}  // namespace weir::transforms::views
