#include "transforms/sql/program.hpp"

#include <algorithm>
#include <limits>

#include "base/text/ascii.hpp"
#include "transforms/sql/derived_value.hpp"
#include "transforms/sql/values/decimal.hpp"
#include "transforms/sql/values/failed_value.hpp"

namespace weir::transforms::sql {
namespace {

datum logic_of(bool is_and, const datum& left, const datum& right) {
    // What decides alone: false for AND, true for OR.
    const std::int64_t deciding = is_and ? 0 : 1;
    if (!left.is_null && left.integer == deciding) return left;
    if (!right.is_null && right.integer == deciding) return right;
    return left.is_null ? left : right;
}

// Bit 0 is less, bit 1 equal, bit 2 greater. Zero for a name that is not a comparison.
std::uint8_t orders_of(std::string_view name) {
    constexpr std::string_view signs[] = {"", "<", "=", "<=", ">", "<>", ">="};
    const auto* found = std::ranges::find(signs, name);
    return found == std::end(signs) ? 0 : static_cast<std::uint8_t>(found - signs);
}

}  // namespace

program::program(const expression& of) {
    compile_passed(of, 0);
}

program::step& program::add(step_kind kind, std::uint32_t into) {
    if (slots_.size() <= into) slots_.resize(into + std::size_t{1});
    steps_.push_back({.kind = kind, .into = into});
    return steps_.back();
}

// The jump leads to the step that comes next.
void program::land(std::size_t jump) {
    steps_[jump].other = static_cast<std::uint32_t>(steps_.size());
}

void program::compile(const expression& of, std::uint32_t into) {
    using kind = expression_kind;
    switch (of.kind) {
        case kind::constant:
            add(step_kind::load_constant, into).other =
                static_cast<std::uint32_t>(constants_.size());
            constants_.push_back(of.constant);
            return;
        case kind::column:
            add(step_kind::load_column, into).other = of.index;
            steps_.back().is_strict = true;
            return;
        case kind::derived:
            add(step_kind::load_derived, into).other = static_cast<std::uint32_t>(derived_.size());
            derived_.push_back(of.derived);
            return;
        case kind::attempt:
            return compile_attempt(of, into);
        case kind::is_null:
            compile_passed(of.arguments.front(), into);
            add(step_kind::test_null, into);
            return;
        case kind::logic_and:
        case kind::logic_or:
            return compile_logic(of, into);
        case kind::coalesce:
        case kind::case_when:
            return compile_choice(of, into);
        case kind::in_list:
            return compile_in_list(of, into);
        default:
            if (!compile_shortcut(of, into)) compile_call(of, into);
    }
}

// For a value that nothing is computed from, so that it may be an unchanged one.
void program::compile_passed(const expression& of, std::uint32_t into) {
    compile(of, into);
    if (of.kind == expression_kind::column) steps_.back().is_strict = false;
}

void program::compile_attempt(const expression& of, std::uint32_t into) {
    compile(of.arguments[0], into);
    auto& made = add(step_kind::attempt, into);
    made.other = static_cast<std::uint32_t>(attempts_.size());
    attempts_.emplace_back(of.arguments[1]);
    made.constant = static_cast<std::uint32_t>(constants_.size());
    constants_.push_back(of.constant);
}

// Most filters compare a dynamic value with a string or an integer. One step does that when the
// value is of the expected kind; the general steps follow for all other values.
bool program::compile_shortcut(const expression& of, std::uint32_t into) {
    if (of.kind != expression_kind::call || orders_of(of.function->name) == 0) return false;
    const auto& left = of.arguments[0];
    const auto& right = of.arguments[1];
    if (left.kind != expression_kind::cast || !left.arguments[0].type.is_dynamic()) return false;
    if (!right.is_constant() || right.constant.is_null) return false;
    auto constant = right.constant;
    const bool is_integer = left.type == type{type_id::numeric} && constant.scale == 0 &&
                            integer_of_decimal(right.constant, constant.integer);
    if (!is_integer && left.type != text_type) return false;
    compile(left.arguments[0], into);
    const auto shortcut = steps_.size();
    auto& made = add(is_integer ? step_kind::compare_digits : step_kind::compare_string, into);
    made.orders = orders_of(of.function->name);
    made.constant = static_cast<std::uint32_t>(constants_.size());
    constants_.push_back(constant);
    call_step(left, into, 1);
    compile(right, into + 1);
    call_step(of, into, 2);
    land(shortcut);
    return true;
}

// What needs all its arguments: they are in the slots from `into` on.
void program::compile_call(const expression& of, std::uint32_t into) {
    using kind = expression_kind;
    auto slot = into;
    for (const auto& each : of.arguments)
        compile(each, slot++);
    switch (of.kind) {
        case kind::call:
            return call_step(of, into, of.arguments.size());
        case kind::cast:
            if (of.run != nullptr) call_step(of, into, 1);
            return;
        case kind::logic_not:
            add(step_kind::negate, into);
            return;
        case kind::is_true:
            add(step_kind::test_true, into);
            return;
        case kind::is_distinct:
            call_step(of, into, 2);
            steps_.back().kind = step_kind::test_distinct;
            return;
        case kind::any_of:
            call_step(of, into, 2);
            steps_.back().kind = step_kind::call_for_items;
            steps_.back().is_all = of.is_all;
            return;
        case kind::array:
            add(step_kind::make_array, into).count =
                static_cast<std::uint32_t>(of.arguments.size());
            return;
        case kind::null_if: {
            // The value in `into`, both sides of the comparison behind it.
            call_step(of, into + 1, 2);
            const auto equal = steps_.size();
            add(step_kind::jump_if_not_true, into + 1);
            add(step_kind::load_constant, into).other =
                static_cast<std::uint32_t>(constants_.size());
            constants_.push_back(null_datum());
            land(equal);
            return;
        }
        default:
            return;
    }
}

void program::call_step(const expression& of, std::uint32_t into, std::size_t count) {
    auto& made = add(step_kind::call, into);
    made.count = static_cast<std::uint32_t>(count);
    made.other = static_cast<std::uint32_t>(kept_.size());
    kept_.emplace_back();
    made.types = static_cast<std::uint32_t>(types_.size());
    const auto first = of.arguments.size() - count;
    for (auto index = first; index < of.arguments.size(); ++index)
        types_.push_back(of.arguments[index].type);
    types_.push_back(of.type);
    const bool is_cast = of.function == nullptr;
    made.run = is_cast ? of.run : of.function->run;
    made.is_strict = is_cast || of.function->is_strict;
}

void program::compile_logic(const expression& of, std::uint32_t into) {
    const bool is_and = of.kind == expression_kind::logic_and;
    std::vector<std::size_t> ends;
    for (std::size_t index = 0; index < of.arguments.size(); ++index) {
        compile(of.arguments[index], into + (index == 0 ? 0 : 1));
        if (index > 0)
            add(is_and ? step_kind::logic_and : step_kind::logic_or, into).other = into + 1;
        if (index + 1 == of.arguments.size()) break;
        ends.push_back(steps_.size());
        add(is_and ? step_kind::jump_if_false : step_kind::jump_if_true, into);
    }
    for (const auto each : ends)
        land(each);
}

void program::compile_choice(const expression& of, std::uint32_t into) {
    std::vector<std::size_t> ends;
    if (of.kind == expression_kind::coalesce) {
        for (const auto& each : of.arguments) {
            compile(each, into);
            ends.push_back(steps_.size());
            add(step_kind::jump_if_not_null, into);
        }
    } else {
        std::size_t index = 0;
        for (; index + 1 < of.arguments.size(); index += 2) {
            compile(of.arguments[index], into);
            const auto next = steps_.size();
            add(step_kind::jump_if_not_true, into);
            compile(of.arguments[index + 1], into);
            ends.push_back(steps_.size());
            add(step_kind::jump, into);
            land(next);
        }
        compile(of.arguments[index], into);
    }
    for (const auto each : ends)
        land(each);
}

// Slots: what is found so far, the value, one comparison: a copy of the value and the item.
void program::compile_in_list(const expression& of, std::uint32_t into) {
    const auto value = into + 1;
    compile(of.arguments.front(), value);
    std::vector<std::size_t> ends;
    for (std::size_t index = 1; index < of.arguments.size(); ++index) {
        const auto left = value + 1;
        add(step_kind::copy, left).other = value;
        compile(of.arguments[index], left + 1);
        auto& made = add(step_kind::call, left);
        made.count = 2;
        made.run = of.function->run;
        made.is_strict = of.function->is_strict;
        made.other = static_cast<std::uint32_t>(kept_.size());
        made.types = static_cast<std::uint32_t>(types_.size());
        kept_.emplace_back();
        types_.insert(types_.end(), {of.arguments.front().type, of.arguments[index].type, of.type});
        add(index == 1 ? step_kind::copy : step_kind::logic_or, into).other = left;
        if (index + 1 == of.arguments.size()) break;
        ends.push_back(steps_.size());
        add(step_kind::jump_if_true, into);
    }
    for (const auto each : ends)
        land(each);
}

[[gnu::always_inline]] inline bool program::call(const step& of, call_context& in, datum* slots) {
    const auto* arguments = slots + of.into;
    auto& result = slots[of.into];
    const auto has_null = [&] {
        for (std::size_t index = 0; index < of.count; ++index) {
            if (arguments[index].is_null) return true;
        }
        return false;
    };
    if (of.is_strict && has_null()) {
        result = null_datum();
        return true;
    }
    in.types = {types_.data() + of.types, of.count};
    in.result = types_[of.types + of.count];
    in.kept = &kept_[of.other];
    datum made;
    made.is_null = false;
    if (!of.run(in, arguments, made)) return false;
    result = made;
    return true;
}

// = ANY (array): true if one is, null if none is and one may be. ALL is the other way round.
bool program::call_for_items(const step& of, call_context& in, datum* slots) {
    const auto value = slots[of.into];
    const auto array = slots[of.into + 1];
    auto& result = slots[of.into];
    if (array.is_null) {
        result = null_datum();
        return true;
    }
    auto found = boolean_datum(of.is_all);
    for (const auto& each : array.array()) {
        slots[of.into] = value;
        slots[of.into + 1] = each;
        if (!call(of, in, slots)) return false;
        found = logic_of(of.is_all, found, result);
        if (!found.is_null && (found.integer != 0) != of.is_all) break;
    }
    result = found;
    return true;
}

// IS DISTINCT FROM: two nulls are not, whatever = says.
bool program::test_distinct(const step& of, call_context& in, datum* slots) {
    auto& into = slots[of.into];
    const auto& right = slots[of.into + 1];
    if (into.is_null || right.is_null) {
        into = boolean_datum(into.is_null != right.is_null);
        return true;
    }
    if (!call(of, in, slots)) return false;
    into = boolean_datum(!into.is_true());
    return true;
}

void program::attempt(const step& of, call_context& in) {
    auto& slot = slots_[of.into];
    if (slot.is_null) return;
    slot = attempts_[of.other]
               .run({&slot, 1}, {.memory = in.memory, .now_us = in.now_us})
               .value_or(constants_[of.constant]);
}

[[gnu::always_inline]] inline bool program::try_shortcut(const step& of) {
    auto& slot = slots_[of.into];
    if (slot.is_null) return true;
    const bool is_string = of.kind == step_kind::compare_string;
    if (slot.json->kind != (is_string ? WEIR_STRING : WEIR_JSON)) return false;
    const auto text = connect::data::text(*slot.json);
    const auto& constant = constants_[of.constant];
    std::int64_t number = 0;
    if (!is_string) {
        if (text.size() > std::numeric_limits<std::int64_t>::digits10) return false;
        for (const char each : text) {
            if (!base::is_digit(each)) return false;
            number = number * 10 + (each - '0');
        }
    }
    const auto order = is_string ? text <=> constant.text() : number <=> constant.integer;
    slot.integer = of.orders >> (order < 0 ? 0 : order == 0 ? 1 : 2) & 1;
    return true;
}

[[gnu::always_inline]] inline bool program::is_taken(const step& jump) {
    const auto& on = slots_[jump.into];
    switch (jump.kind) {
        case step_kind::jump_if_false:
            return !on.is_null && on.integer == 0;
        case step_kind::jump_if_true:
            return on.is_true();
        case step_kind::jump_if_not_true:
            return !on.is_true();
        case step_kind::jump_if_not_null:
            return !on.is_null;
        case step_kind::compare_string:
        case step_kind::compare_digits:
            return try_shortcut(jump);
        default:
            return true;
    }
}

// False: `in` has the error.
[[gnu::always_inline]] inline bool program::carry_out(const step& of, call_context& in,
                                                      std::span<const datum> row) {
    auto* slots = slots_.data();
    auto& into = slots[of.into];
    switch (of.kind) {
        case step_kind::load_constant:
            into = constants_[of.other];
            break;
        case step_kind::load_column:
            into = row[of.other];
            if (into.form >= failed_form) [[unlikely]] {
                if (is_failed(into)) return in.fail(std::string(into.text()));
                if (of.is_strict) return in.fail(into.unchanged->error);
            }
            break;
        case step_kind::load_derived:
            return derived_[of.other]->load(row, in, into);
        case step_kind::attempt:
            attempt(of, in);
            break;
        case step_kind::copy:
            into = slots[of.other];
            break;
        case step_kind::call:
            return call(of, in, slots);
        case step_kind::call_for_items:
            return call_for_items(of, in, slots);
        case step_kind::test_distinct:
            return test_distinct(of, in, slots);
        case step_kind::negate:
            if (!into.is_null) into.integer = into.integer == 0 ? 1 : 0;
            break;
        case step_kind::test_null:
            into = boolean_datum(into.is_null && !into.is_unchanged());
            break;
        case step_kind::test_true:
            into = boolean_datum(into.is_true());
            break;
        case step_kind::logic_and:
        case step_kind::logic_or:
            into = logic_of(of.kind == step_kind::logic_and, into, slots[of.other]);
            break;
        case step_kind::make_array: {
            const auto items = in.memory.take_array<datum>(of.count);
            std::copy_n(slots + of.into, of.count, items.begin());
            into = array_datum(items);
            break;
        }
        default:
            break;
    }
    return true;
}

std::expected<datum, std::string> program::run(std::span<const datum> row, const evaluation& in) {
    call_context context{.memory = in.memory, .now_us = in.now_us};
    for (std::size_t at = 0; at < steps_.size();) {
        const auto& each = steps_[at++];
        if (each.kind >= step_kind::jump) {
            if (is_taken(each)) at = each.other;
        } else if (!carry_out(each, context, row)) {
            return std::unexpected(std::move(context.error));
        }
    }
    return slots_.front();
}

}  // namespace weir::transforms::sql
