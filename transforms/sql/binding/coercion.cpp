// The binder's casts: literals take the required type; other values use the cast tables.
#include <fmt/format.h>

#include <algorithm>

#include "transforms/sql/binding/binder.hpp"
#include "transforms/sql/functions/function_table.hpp"
#include "transforms/sql/functions/resolution.hpp"
#include "transforms/sql/program.hpp"
#include "transforms/sql/syntax/parser.hpp"
#include "transforms/sql/values/moment.hpp"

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

}  // namespace

expression binder::folded(expression of) {
    const auto is_null = [](const expression& each) {
        return each.is_constant() && each.constant.is_null;
    };
    // As in Postgres, whatever the other arguments do.
    of.fails = std::ranges::any_of(of.arguments, &expression::fails);
    const bool is_strict = of.kind == expression_kind::call && of.function->is_strict;
    if (is_strict && !of.fails && std::ranges::any_of(of.arguments, is_null)) {
        return constant_expression(of.type, of.at, null_datum());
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
    auto out = constant_expression(of.type, of.at, *value);
    out.members = of.members;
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
    auto out = constant_expression(to, made.at, *value);
    names_.complete_constant(out);
    return out;
}

result<expression> binder::bind_cast(const syntax_node& of) {
    const auto to = type_of(of.into);
    if (!to) return std::unexpected(to.error());
    const auto& argument = of.arguments.front();
    const bool is_empty_array = argument.kind == node_kind::array && argument.arguments.empty();
    if (is_empty_array && to->is_array) return constant_expression(*to, of.at, array_datum({}));
    auto value = bind(argument);
    if (!value) return value;
    if (value->is_row && *to != type{type_id::jsonb})
        return refuse(argument.at, fmt::format("cannot cast a whole row to {}; use to_jsonb() "
                                               "first, or write table.column",
                                               name_of(*to)));
    return of.is_try ? bind_try_cast(std::move(*value), of.into, false)
                     : convert(std::move(*value), of.into);
}

result<expression> binder::convert(expression of, const written_type& into, bool is_input) {
    const auto to = type_of(into);
    if (!to) return std::unexpected(to.error());
    const auto from = of.type;
    const int at = of.at;
    const auto number = [&](int value) {
        return constant_expression({type_id::int4}, into.at, integer_datum(value));
    };
    const bool has_modifiers = !into.modifiers.empty();
    const bool parses_number = from == text_type && category_of(*to) == type_category::number;
    const bool reads_bits = parses_number && names_.is_bit_string(of);
    if (parses_number) names_.note_call(cast_to_number, {&of, 1});
    result<expression> out = std::move(of);
    if (reads_bits) {
        if (to->id != type_id::int4 && to->id != type_id::int8)
            return refuse(at, fmt::format("cannot cast type bit to {}; cast it to bigint first",
                                          name_of(*to)));
        out = bind_call_of(to->id == type_id::int4 ? "(bits to integer)" : "(bits to bigint)", at,
                           list_of(std::move(*out)));
    } else if (from.is_dynamic() && *to == type{type_id::jsonb}) {
        out = folded(cast_to(std::move(*out), *to, functions_named("(document)").front().run));
    } else if (has_modifiers && is_input && *to == text_type) {
        out = bind_call_of("(fitting text)", at,
                           list_of(std::move(*out), number(into.modifiers.front())));
    } else if (has_modifiers && from == unknown_type && *to == type{type_id::interval}) {
        // In INTERVAL '5' MINUTE, the fields decide how the literal is read.
        out = bind_call_of("(text to interval)", at,
                           list_of(std::move(*out), number(into.modifiers.front())));
        if (out && out->fails) return refuse(at, program(*out).run({}, {memory_}).error());
    }
    if (out) out = coerce(std::move(*out), *to, cast_context::written);
    if (!out) return out;
    out->is_type_guessed = false;
    out->type = collated_like(out->type, from);
    if (!has_modifiers) return out;
    const auto* modifier = find_modifier(to->id, into.modifiers.size());
    if (modifier == nullptr || to->is_array)
        return refuse(into.at, fmt::format("type {} takes no such modifier", name_of(*to)));
    const auto is = out->type;
    auto call = expression_over(expression_kind::call, is, at, list_of(std::move(*out)));
    call.function = modifier;
    std::ranges::transform(into.modifiers, std::back_inserter(call.arguments), number);
    return folded(std::move(call));
}

// Only the conversion may fail in silence: an error of the value itself remains an error. With
// `is_test`, the result is whether the conversion succeeds.
result<expression> binder::bind_try_cast(expression of, const written_type& into, bool is_test) {
    if (of.type == unknown_type) of.type = text_type;
    const int at = of.at;
    auto conversion = convert({.kind = expression_kind::column,
                               .type = of.type,
                               .at = at,
                               .is_type_guessed = of.is_type_guessed},
                              into, is_test);
    if (!conversion) return conversion;
    if (is_test)
        conversion = negation(expression_over(expression_kind::is_null, boolean_type, at,
                                              list_of(std::move(*conversion))),
                              at);
    const auto is = conversion->type;
    auto out = expression_over(expression_kind::attempt, is, at,
                               list_of(std::move(of), std::move(*conversion)));
    if (is_test) out.constant = boolean_datum(false);
    return out;
}

// pg_input_is_valid(text, 'type')
result<expression> binder::bind_input_test(const syntax_node& of) {
    if (of.arguments.size() != 2 || of.arguments[1].kind != node_kind::string)
        return refuse(of.at, "pg_input_is_valid takes a text and a type's name in quotes");
    const auto& name = of.arguments[1];
    auto cast = parse_expression("CAST(NULL AS " + name.text + ")");
    if (!cast || cast->kind != node_kind::cast || cast->arguments[0].kind != node_kind::null)
        return refuse(name.at, fmt::format("invalid type name \"{}\"", name.text));
    cast->into.at = name.at;
    auto text = bind_as(of.arguments[0], text_type, "argument of pg_input_is_valid");
    return text ? bind_try_cast(std::move(*text), cast->into, true) : text;
}

// Text is always compared by its bytes. Saying so ends the warnings about a column's collation.
result<expression> binder::bind_collate(const syntax_node& of) {
    auto out = bind(of.arguments.front());
    if (!out || out->type == unknown_type) return out;
    if (out->type.is_dynamic()) return coerce(std::move(*out), text_type, cast_context::implicit);
    if (category_of(out->type.element()) != type_category::text || out->type.id == type_id::label)
        return refuse_types(
            {of.at, fmt::format("collations are not supported by type {}", name_of(out->type))},
            out->has_open_type());
    out->type = {out->type.id, out->type.is_array};
    return out;
}

}  // namespace weir::transforms::sql
