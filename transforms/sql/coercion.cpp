// The binder's casts: literals take the required type; other values use the cast tables.
#include <fmt/format.h>

#include <algorithm>

#include "transforms/sql/binder.hpp"
#include "transforms/sql/function_table.hpp"
#include "transforms/sql/moment.hpp"
#include "transforms/sql/program.hpp"
#include "transforms/sql/resolution.hpp"

namespace weir::transforms::sql {
namespace {

// Between arrays and texts, and from array to array: functions of arrays know how.
call_function array_cast(type from, type to) {
    if (!from.is_array && !to.is_array) return nullptr;
    const auto* name = !to.is_array    ? "(array to text)"
                       : from.is_array ? "(array to array)"
                                       : "(text to array)";
    if (!from.is_array && from.id == type_id::dynamic) name = "(json to array)";
    const auto found = functions_named(name);
    return found.empty() ? nullptr : found.front().run;
}

bool needs_no_work(type from, type to) {
    return from == to || (from == unknown_type && to == text_type);
}

expression cast_to(expression of, type to, call_function run) {
    expression out;
    out.kind = expression_kind::cast;
    out.at = of.at;
    out.type = to;
    out.run = run;
    out.arguments.push_back(std::move(of));
    return out;
}

// Casts of 'now' and 'today' look constant, but have to run for every batch.
bool reads_clock(const expression& of, const datum& value, connect::data::arena& memory) {
    if (of.kind != expression_kind::cast || category_of(of.type) != type_category::datetime)
        return false;
    const auto later = program(of).run({}, {.memory = memory, .now_us = day_us + 1});
    return later && later->integer != value.integer;
}

// The unit in INTERVAL '5' MINUTE, which the grammar passes as a bit. Empty for any other cast.
std::string_view written_unit(const syntax_node& cast, type to) {
    const auto& count = cast.arguments.front();
    if (to != type{type_id::interval} || cast.into.modifiers.size() != 1) return {};
    if (count.kind != node_kind::string ||
        count.text.find_first_not_of("-0123456789") != count.text.npos)
        return {};
    constexpr std::pair<int, std::string_view> units[] = {
        {1, "month"}, {2, "year"}, {3, "day"}, {10, "hour"}, {11, "minute"}, {12, "second"}};
    for (const auto& [bit, name] : units) {
        if (cast.into.modifiers.front() == 1 << bit) return name;
    }
    return {};
}

}  // namespace

expression binder::folded(expression of) {
    const auto is_null = [](const expression& each) {
        return each.is_constant() && each.constant.is_null;
    };
    // As in Postgres, whatever the other arguments do.
    of.fails = std::ranges::any_of(of.arguments, &expression::fails);
    const bool is_strict = of.kind == expression_kind::call && of.function->is_strict;
    if (is_strict && !of.fails && std::ranges::any_of(of.arguments, is_null)) {
        expression out;
        out.type = of.type;
        out.at = of.at;
        return out;
    }
    for (const auto& each : of.arguments) {
        if (!each.is_constant()) return of;
    }
    if (of.function != nullptr && !of.function->is_immutable) return of;
    const auto value = program(of).run({}, {.memory = memory_});
    if (!value) {
        // It may never be reached.
        of.fails = true;
        return of;
    }
    if (reads_clock(of, *value, memory_)) return of;
    expression out;
    out.type = of.type;
    out.at = of.at;
    out.constant = *value;
    return out;
}

result<expression> binder::coerce(expression of, type to, cast_context context) {
    if (needs_no_work(of.type, to) || (of.is_constant() && of.constant.is_null)) {
        of.type = to;
        return of;
    }
    const bool is_literal = of.type == unknown_type;
    if (is_literal) of.type = text_type;
    const auto* found = find_cast(of.type.id, to.id);
    const bool is_array = of.type.is_array || to.is_array;
    const bool is_allowed =
        is_literal || is_coercible(of.type, to, context) ||
        (is_array && context == cast_context::written && (to == text_type || of.type == text_type));
    if (!is_allowed || (found == nullptr && !is_array)) {
        return refuse_types(
            {of.at, fmt::format("cannot cast type {} to {}", name_of(of.type), name_of(to))},
            of.has_open_type());
    }
    const auto run = is_array ? array_cast(of.type, to) : found->run;
    auto made = cast_to(std::move(of), to, run);
    if (!is_literal) return folded(std::move(made));
    // A literal that is none of that type is an error of the statement.
    const auto value = program(made).run({}, {.memory = memory_});
    if (!value) return refuse(made.at, value.error());
    if (reads_clock(made, *value, memory_)) return made;
    expression out;
    out.type = to;
    out.at = made.at;
    out.constant = *value;
    return out;
}

result<expression> binder::bind_cast(const syntax_node& of) {
    const auto to = type_of(of.into);
    if (!to) return std::unexpected(to.error());
    const auto& argument = of.arguments.front();
    if (const auto unit = written_unit(of, *to); !unit.empty()) {
        auto literal = argument;
        literal.text.append(" ").append(unit);
        return bind_as(literal, *to, "INTERVAL");
    }
    const bool is_empty_array = argument.kind == node_kind::array && argument.arguments.empty();
    if (is_empty_array && to->is_array) {
        expression out;
        out.type = *to;
        out.at = of.at;
        out.constant = array_datum({});
        return out;
    }
    auto value = bind(argument);
    if (!value) return value;
    if (value->type.is_dynamic() && *to == type{type_id::jsonb})
        value = folded(cast_to(std::move(*value), *to, functions_named("(document)").front().run));
    auto out = coerce(std::move(*value), *to, cast_context::written);
    if (out) out->is_type_guessed = false;
    if (!out || of.into.modifiers.empty()) return out;
    const auto* modifier = find_modifier(to->id, of.into.modifiers.size());
    if (modifier == nullptr || to->is_array)
        return refuse(of.into.at, fmt::format("type {} takes no such modifier", name_of(*to)));
    expression call;
    call.kind = expression_kind::call;
    call.type = *to;
    call.at = of.at;
    call.function = modifier;
    call.arguments.push_back(std::move(*out));
    for (const auto each : of.into.modifiers) {
        expression number;
        number.type = {type_id::int4};
        number.constant = integer_datum(each);
        call.arguments.push_back(std::move(number));
    }
    return folded(std::move(call));
}

}  // namespace weir::transforms::sql
