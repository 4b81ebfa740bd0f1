// The binder's conditions: AND, OR, NOT, IS, BETWEEN, IN, ANY and the comparisons that are not
// operators. Pure.
#include <fmt/format.h>

#include <algorithm>

#include "transforms/sql/binding/binder.hpp"
#include "transforms/sql/functions/resolution.hpp"

namespace weir::transforms::sql {
namespace {

bool is_quoted_literal(const expression& of) {
    return of.type == unknown_type && !of.constant.is_null;
}

bool is_float(type of) {
    return of == type{type_id::float4} || of == type{type_id::float8};
}

}  // namespace

result<expression> binder::bind_logic(const syntax_node& of) {
    const auto kind = of.kind == node_kind::logic_and  ? expression_kind::logic_and
                      : of.kind == node_kind::logic_or ? expression_kind::logic_or
                                                       : expression_kind::logic_not;
    const std::string_view names[] = {"AND", "OR", "NOT"};
    const auto name = names[static_cast<std::size_t>(kind) -
                            static_cast<std::size_t>(expression_kind::logic_and)];
    expressions arguments;
    for (const auto& each : of.arguments) {
        auto made = bind_as(each, boolean_type, fmt::format("argument of {}", name));
        if (!made) return made;
        arguments.push_back(std::move(*made));
    }
    return folded(expression_over(kind, boolean_type, of.at, std::move(arguments)));
}

expression binder::negation(expression of, int at) {
    return folded(
        expression_over(expression_kind::logic_not, boolean_type, at, list_of(std::move(of))));
}

// IS [NOT] NULL, TRUE, FALSE, UNKNOWN: each is made of IS NULL, IS TRUE and NOT.
result<expression> binder::bind_truth(const syntax_node& of) {
    auto value = of.kind == node_kind::is_true ? bind_as(of.arguments.front(), boolean_type,
                                                         fmt::format("argument of IS {}", of.text))
                                               : bind(of.arguments.front());
    if (!value) return value;
    if (value->is_certain_row())
        return refuse(of.at, "IS NULL is not supported for a whole row; test one of its columns");
    if (of.kind == node_kind::negated) return negation(std::move(*value), of.at);
    if (of.text == "FALSE") value = negation(std::move(*value), of.at);
    const bool is_null = of.kind == node_kind::is_null || of.text == "UNKNOWN";
    return folded(expression_over(is_null ? expression_kind::is_null : expression_kind::is_true,
                                  boolean_type, of.at, list_of(std::move(*value))));
}

result<expression> binder::bind_comparison(std::string_view sign, const syntax_node& left,
                                           const syntax_node& right, int at) {
    auto first = bind(left);
    auto second = first ? bind(right) : first;
    if (!second) return second;
    return bind_call_of(sign, at, list_of(std::move(*first), std::move(*second)), true);
}

// a BETWEEN x AND y is a >= x AND a <= y; SYMMETRIC has either order.
result<expression> binder::bind_between(const syntax_node& of) {
    const auto within = [&](std::size_t low, std::size_t high) -> result<expression> {
        auto above = bind_comparison(">=", of.arguments[0], of.arguments[low], of.at);
        auto below =
            above ? bind_comparison("<=", of.arguments[0], of.arguments[high], of.at) : above;
        if (!below) return below;
        return folded(expression_over(expression_kind::logic_and, boolean_type, of.at,
                                      list_of(std::move(*above), std::move(*below))));
    };
    auto out = within(1, 2);
    if (out && of.text.ends_with("SYMMETRIC")) {
        auto turned = within(2, 1);
        if (!turned) return turned;
        out = folded(expression_over(expression_kind::logic_or, boolean_type, of.at,
                                     list_of(std::move(*out), std::move(*turned))));
    }
    if (!out || !of.text.starts_with("NOT")) return out;
    return negation(std::move(*out), of.at);
}

result<expression> binder::bind_in_list(const syntax_node& of) {
    auto arguments = bind_all(of.arguments);
    if (!arguments) return std::unexpected(arguments.error());
    if (arguments->size() == 2) return bind_call_of(of.text, of.at, std::move(*arguments), true);
    names_.note_call("=", *arguments);
    const auto types = types_of(*arguments);
    auto common = common_type(types);
    const bool is_open = std::ranges::any_of(*arguments, &expression::has_open_type);
    if (!common)
        return refuse_types(
            {of.at, "the items of IN are of types that cannot be compared with each other"},
            common_type(open_types_of(*arguments)).has_value());
    if (common->is_dynamic() && std::ranges::any_of(*arguments, is_quoted_literal))
        common = text_type;
    // As in Postgres, only the items get the common type. A number is compared as it is.
    const bool is_number = category_of(types.front()) == type_category::number;
    const type both[] = {is_number ? types.front() : *common, *common};
    auto equal = resolve_call("=", both, true);
    if (!equal) return refuse(of.at, equal.error());
    for (std::size_t index = 0; index < arguments->size(); ++index) {
        const std::size_t side = index == 0 ? 0 : 1;
        result<expression> fitting = std::move((*arguments)[index]);
        if (is_number) fitting = coerce(std::move(*fitting), both[side], cast_context::implicit);
        if (fitting)
            fitting = coerce(std::move(*fitting), equal->arguments[side], cast_context::implicit);
        if (!fitting) return refuse_types(fitting.error(), is_open);
        (*arguments)[index] = std::move(*fitting);
    }
    auto out =
        expression_over(expression_kind::in_list, boolean_type, of.at, std::move(*arguments));
    out.function = equal->of;
    out = folded(std::move(out));
    if (of.text != "<>") return out;
    return negation(std::move(out), of.at);
}

result<expression> binder::bind_any_of(const syntax_node& of) {
    if (auto joined = names_.bind_topic_comparison(of, *this)) return std::move(*joined);
    auto arguments = bind_all(of.arguments);
    if (!arguments) return std::unexpected(arguments.error());
    names_.note_call(of.text, *arguments);
    auto& value = (*arguments)[0];
    auto& array = (*arguments)[1];
    const bool is_open = value.is_type_guessed || array.is_type_guessed;
    if (!array.type.is_array && !array.type.is_dynamic()) {
        // A quoted array.
        auto item = common_type(std::span(&value.type, 1)).value_or(text_type);
        const bool has_networks =
            of.text.starts_with("<<") || of.text.starts_with(">>") || of.text == "&&";
        if (item.id == type_id::dynamic) item = has_networks ? type{type_id::inet} : text_type;
        auto made = coerce(std::move(array), item.array(), cast_context::implicit);
        if (!made)
            return refuse_types({of.at, "op ANY/ALL needs an array on its right side"}, is_open);
        array = std::move(*made);
    }
    const type both[] = {value.type, array.type.element()};
    auto found = resolve_call(of.text == "!=" ? "<>" : of.text, both, true);
    if (!found) return refuse_types({of.at, found.error()}, is_open);
    if (found->arguments[1].is_array) return refuse(of.at, "nested arrays are not supported");
    if (found->result != boolean_type)
        return refuse(of.at, "op ANY/ALL needs an operator that gives a boolean");
    auto left = coerce(std::move(value), found->arguments[0], cast_context::implicit);
    if (!left) return left;
    auto right = coerce(std::move(array), found->arguments[1].array(), cast_context::implicit);
    if (!right) return right;
    auto out = expression_over(expression_kind::any_of, boolean_type, of.at,
                               list_of(std::move(*left), std::move(*right)));
    out.function = found->of;
    out.is_all = of.kind == node_kind::all_of;
    return folded(std::move(out));
}

// IS DISTINCT FROM and NULLIF compare by =.
result<expression> binder::bind_equality(const syntax_node& of) {
    auto arguments = bind_all(of.arguments);
    if (!arguments) return std::unexpected(arguments.error());
    names_.note_call("=", *arguments);
    const bool is_open = std::ranges::any_of(*arguments, &expression::has_open_type);
    const auto found = resolve_call("=", types_of(*arguments), true);
    if (!found)
        return refuse_types({of.at, found.error()},
                            !possible_results("=", open_types_of(*arguments)).empty());
    expressions sides;
    const bool is_null_if = of.kind == node_kind::null_if;
    if (is_null_if) {
        // The result is the first argument as Postgres's = takes it.
        auto is = arguments->front().type;
        if (is == unknown_type) is = found->arguments.front();
        if (category_of(is) == type_category::number && !is_float(is) &&
            is_float(found->arguments.front()))
            is = found->arguments.front();
        auto first = coerce(arguments->front(), is, cast_context::implicit);
        if (!first) return refuse_types(first.error(), is_open);
        sides.push_back(std::move(*first));
    }
    for (std::size_t index = 0; index < arguments->size(); ++index) {
        auto side =
            coerce(std::move((*arguments)[index]), found->arguments[index], cast_context::implicit);
        if (!side) return refuse_types(side.error(), is_open);
        sides.push_back(std::move(*side));
    }
    const auto type = is_null_if ? sides.front().type : boolean_type;
    auto out = expression_over(is_null_if ? expression_kind::null_if : expression_kind::is_distinct,
                               type, of.at, std::move(sides));
    out.is_type_guessed = is_null_if && out.arguments.front().has_open_type();
    out.function = found->of;
    return folded(std::move(out));
}

}  // namespace weir::transforms::sql
