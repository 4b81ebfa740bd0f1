#include "transforms/sql/binder.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/nearest_name.hpp"
#include "base/text/numbers.hpp"
#include "transforms/sql/function_table.hpp"
#include "transforms/sql/program.hpp"
#include "transforms/sql/resolution.hpp"

namespace weir::transforms::sql {
namespace {

using node = syntax_node;

expression make(expression_kind kind, type of, int at) {
    expression out;
    out.kind = kind;
    out.type = of;
    out.at = at;
    return out;
}

expression constant(type of, int at, const datum& value) {
    auto out = make(expression_kind::constant, of, at);
    out.constant = value;
    return out;
}

expression over(expression_kind kind, type of, int at, std::vector<expression> arguments) {
    auto out = make(kind, of, at);
    out.arguments = std::move(arguments);
    return out;
}

// Sizes in nodes. They are doubles because the expanded size can exceed every integer type.
struct tree_size {
    double written = 0;
    double expanded = 0;
};

// BETWEEN, NULLIF and CASE x WHEN repeat their first argument, so nesting them is exponential.
tree_size size_of(const node& of) {
    const auto own = 1 + static_cast<double>(of.text.size()) / sizeof(expression);
    tree_size out{.written = own, .expanded = own};
    const bool is_between = of.kind == node_kind::between;
    double copies = is_between || of.kind == node_kind::null_if ? 2 : 1;
    if (of.has_value) {
        const auto branches = (of.arguments.size() - 1) / 2;
        copies = static_cast<double>(branches);
    }
    for (const auto& each : of.arguments) {
        const auto inner = size_of(each);
        out.written += inner.written;
        out.expanded += inner.expanded * std::exchange(copies, 1);
    }
    if (is_between && of.text.ends_with("SYMMETRIC")) out.expanded *= 2;
    return out;
}

bool is_quoted_literal(const expression& of) {
    return of.type == unknown_type && !of.constant.is_null;
}

}  // namespace

result<type> type_of(const written_type& written) {
    const auto name = written.names.empty() ? std::string() : written.names.back();
    const auto found = type_named(name);
    if (found) return type{*found, written.is_array};
    auto text = fmt::format("type \"{}\" does not exist", name);
    const auto nearest = name == "bpchar" ? "text" : base::nearest_of(type_names(), name);
    if (!nearest.empty()) text += fmt::format("; did you mean {}?", nearest);
    return refuse(written.at, std::move(text));
}

std::optional<result<expression>> binder::replaced(const node&) {
    return std::nullopt;
}

result<expression> binder::bind(const node& of) {
    if (is_binding_) return bind_node(of);
    constexpr double growth_max = 20;
    constexpr double always_allowed = 10'000;
    if (const auto size = size_of(of); size.expanded > size.written * growth_max + always_allowed)
        return refuse(of.at, "the expression is too complex; nest fewer BETWEEN, CASE and NULLIF");
    is_binding_ = true;
    auto out = bind_node(of);
    is_binding_ = false;
    return out;
}

result<expression> binder::bind_node(const node& of) {
    if (auto other = replaced(of)) return std::move(*other);
    switch (of.kind) {
        case node_kind::null:
        case node_kind::boolean:
        case node_kind::integer:
        case node_kind::number:
        case node_kind::string:
            return bind_constant(of);
        case node_kind::column:
            return bind_column(of);
        case node_kind::call:
            return bind_call(of.names.back(), of);
        case node_kind::operation:
            return bind_call(of.text, of);
        case node_kind::logic_and:
        case node_kind::logic_or:
        case node_kind::logic_not:
            return bind_logic(of);
        case node_kind::is_null:
        case node_kind::is_true:
        case node_kind::negated:
            return bind_truth(of);
        case node_kind::between:
            return bind_between(of);
        case node_kind::in_list:
            return bind_in_list(of);
        case node_kind::any_of:
        case node_kind::all_of:
            return bind_any_of(of);
        case node_kind::is_distinct:
        case node_kind::null_if:
            return bind_equality(of);
        case node_kind::coalesce:
        case node_kind::greatest:
        case node_kind::least:
        case node_kind::array:
            return bind_same_type(of);
        case node_kind::case_when:
            return bind_case(of);
        case node_kind::cast:
            return bind_cast(of);
        case node_kind::field: {
            auto value = bind(of.arguments.front());
            return value ? bind_member(std::move(*value), of.text, of.at) : value;
        }
        case node_kind::subscript:
        case node_kind::slice:
            return bind_subscript(of);
    }
    return refuse(of.at, "this expression is not supported");
}

result<std::vector<expression>> binder::bind_all(std::span<const node> of) {
    expressions out;
    for (const auto& each : of) {
        auto made = bind(each);
        if (!made) return std::unexpected(made.error());
        out.push_back(std::move(*made));
    }
    return out;
}

result<expression> binder::bind_as(const node& of, type wanted, std::string_view what) {
    auto made = bind(of);
    if (!made) return made;
    if (!is_coercible(made->type, wanted)) {
        auto text = fmt::format("{} must be type {}, not type {}", what, name_of(wanted),
                                name_of(made->type));
        // No overloaded function returns a boolean for some arguments only.
        return refuse_types({of.at, std::move(text)},
                            made->has_open_type() && wanted != boolean_type);
    }
    return coerce(std::move(*made), wanted, cast_context::implicit);
}

// ---- values ------------------------------------------------------------------------------------

result<expression> binder::bind_constant(const node& of) {
    if (of.kind == node_kind::null) return constant(unknown_type, of.at, null_datum());
    if (of.kind == node_kind::boolean)
        return constant(boolean_type, of.at, boolean_datum(of.text == "true"));
    const auto kept = memory_.copy(of.text);
    if (of.kind == node_kind::string) return constant(unknown_type, of.at, text_datum(kept));
    if (const auto number = base::parse_number<std::int64_t>(of.text)) {
        const bool is_small = of.kind == node_kind::integer;
        return constant({is_small ? type_id::int4 : type_id::int8}, of.at, integer_datum(*number));
    }
    return coerce(constant(unknown_type, of.at, text_datum(kept)), {type_id::numeric},
                  cast_context::written);
}

result<expression> binder::bind_column(const node& of) {
    const auto found = names_.find(of.names, of.at);
    if (!found) return std::unexpected(found.error());
    auto out = make(expression_kind::column, found->type, of.at);
    out.index = found->index;
    for (auto index = found->names_used; index < of.names.size(); ++index) {
        auto inner = bind_member(std::move(out), of.names[index], of.at);
        if (!inner) return inner;
        out = std::move(*inner);
    }
    return out;
}

// a.b of a JSON value: what is in it keeps being a value of the record.
result<expression> binder::bind_member(expression of, const std::string& name, int at) {
    const bool is_json = of.type.id == type_id::dynamic || of.type.id == type_id::jsonb;
    if (of.type.is_array || !is_json)
        return refuse(
            at, fmt::format("a value of type {} has no field \"{}\"", name_of(of.type), name));
    expressions arguments;
    arguments.push_back(std::move(of));
    arguments.push_back(constant(text_type, at, text_datum(memory_.copy(name))));
    return bind_call_of("(member)", at, std::move(arguments), false);
}

result<expression> binder::bind_subscript(const node& of) {
    auto arguments = bind_all(of.arguments);
    if (!arguments) return std::unexpected(arguments.error());
    const bool is_slice = of.kind == node_kind::slice;
    const auto value = arguments->front().type;
    const bool is_jsonb = value == type{type_id::jsonb} && !is_slice;
    if (!value.is_array && !value.is_dynamic() && !is_jsonb)
        return refuse_types(
            {of.at, fmt::format("a value of type {} cannot be subscripted", name_of(value))},
            arguments->front().has_open_type());
    for (auto& each : std::span(*arguments).subspan(1)) {
        const bool is_number = category_of(each.type) == type_category::number;
        if (!is_number && !is_slice && !value.is_array) continue;
        auto index = coerce(std::move(each), {type_id::int4}, cast_context::assignment);
        if (!index) return index;
        each = std::move(*index);
    }
    const auto* name = is_slice         ? "(slice)"
                       : value.is_array ? "(element)"
                       : is_jsonb       ? "->"
                                        : "(subscript)";
    return bind_call_of(name, of.at, std::move(*arguments), is_jsonb);
}

// ---- conditions --------------------------------------------------------------------------------

result<expression> binder::bind_logic(const node& of) {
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
    return folded(over(kind, boolean_type, of.at, std::move(arguments)));
}

// IS [NOT] NULL, TRUE, FALSE, UNKNOWN: each is made of IS NULL, IS TRUE and NOT.
result<expression> binder::bind_truth(const node& of) {
    const auto one = [&](expression_kind kind, expression argument) {
        expressions arguments;
        arguments.push_back(std::move(argument));
        return folded(over(kind, boolean_type, of.at, std::move(arguments)));
    };
    if (of.kind == node_kind::negated) {
        auto made = bind(of.arguments.front());
        return made ? one(expression_kind::logic_not, std::move(*made)) : made;
    }
    const bool is_null = of.kind == node_kind::is_null;
    auto value = is_null ? bind(of.arguments.front())
                         : bind_as(of.arguments.front(), boolean_type,
                                   fmt::format("argument of IS {}", of.text));
    if (!value) return value;
    if (is_null || of.text == "UNKNOWN") return one(expression_kind::is_null, std::move(*value));
    if (of.text == "FALSE") value = one(expression_kind::logic_not, std::move(*value));
    return one(expression_kind::is_true, std::move(*value));
}

// a BETWEEN x AND y is a >= x AND a <= y; SYMMETRIC has either order.
result<expression> binder::bind_between(const node& of) {
    const auto compare = [&](const char* sign, std::size_t with) {
        node out;
        out.kind = node_kind::operation;
        out.at = of.at;
        out.text = sign;
        out.arguments = {of.arguments.at(0), of.arguments.at(with)};
        return out;
    };
    const auto within = [&](std::size_t low, std::size_t high) {
        node out;
        out.kind = node_kind::logic_and;
        out.at = of.at;
        out.arguments = {compare(">=", low), compare("<=", high)};
        return out;
    };
    auto whole = within(1, 2);
    if (of.text.ends_with("SYMMETRIC")) {
        node either;
        either.kind = node_kind::logic_or;
        either.at = of.at;
        either.arguments = {std::move(whole), within(2, 1)};
        whole = std::move(either);
    }
    if (!of.text.starts_with("NOT")) return bind(whole);
    node negated;
    negated.kind = node_kind::logic_not;
    negated.at = of.at;
    negated.arguments.push_back(std::move(whole));
    return bind(negated);
}

result<expression> binder::bind_in_list(const node& of) {
    auto arguments = bind_all(of.arguments);
    if (!arguments) return std::unexpected(arguments.error());
    const auto types = types_of(*arguments);
    auto common = common_type(types);
    const bool is_open = std::ranges::any_of(*arguments, &expression::has_open_type);
    if (!common)
        return refuse_types(
            {of.at, "the items of IN are of types that cannot be compared with each other"},
            common_type(open_types_of(*arguments)).has_value());
    if (common->is_dynamic() && std::ranges::any_of(*arguments, is_quoted_literal))
        common = text_type;
    const type both[] = {*common, *common};
    auto equal = resolve_call("=", both, true);
    if (!equal) return refuse(of.at, equal.error());
    for (std::size_t index = 0; index < arguments->size(); ++index) {
        auto fitting = coerce(std::move((*arguments)[index]), equal->arguments.front(),
                              cast_context::implicit);
        if (!fitting) return refuse_types(fitting.error(), is_open);
        (*arguments)[index] = std::move(*fitting);
    }
    auto out = over(expression_kind::in_list, boolean_type, of.at, std::move(*arguments));
    out.function = equal->of;
    out = folded(std::move(out));
    if (of.text != "<>") return out;
    expressions negated;
    negated.push_back(std::move(out));
    return folded(over(expression_kind::logic_not, boolean_type, of.at, std::move(negated)));
}

result<expression> binder::bind_any_of(const node& of) {
    auto arguments = bind_all(of.arguments);
    if (!arguments) return std::unexpected(arguments.error());
    auto& value = (*arguments)[0];
    auto& array = (*arguments)[1];
    const bool is_open = value.is_type_guessed || array.is_type_guessed;
    if (!array.type.is_array && !array.type.is_dynamic()) {
        // A quoted array.
        const auto item = common_type(std::span(&value.type, 1)).value_or(text_type);
        const bool is_dynamic = item.id == type_id::dynamic;
        auto made = coerce(std::move(array), (is_dynamic ? text_type : item).array(),
                           cast_context::implicit);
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
    expressions both_sides;
    both_sides.push_back(std::move(*left));
    both_sides.push_back(std::move(*right));
    auto out = over(expression_kind::any_of, boolean_type, of.at, std::move(both_sides));
    out.function = found->of;
    out.is_all = of.kind == node_kind::all_of;
    return folded(std::move(out));
}

// IS DISTINCT FROM and NULLIF compare by =.
result<expression> binder::bind_equality(const node& of) {
    auto arguments = bind_all(of.arguments);
    if (!arguments) return std::unexpected(arguments.error());
    auto first = arguments->front();
    auto equal = bind_call_of("=", of.at, *arguments, true);
    if (!equal) return equal;
    auto found = resolve_call("=", types_of(*arguments), true);
    if (!found) return refuse(of.at, found.error());
    expressions sides;
    const bool is_null_if = of.kind == node_kind::null_if;
    if (is_null_if) {
        if (first.type == unknown_type) {
            auto text = coerce(std::move(first), text_type, cast_context::implicit);
            if (!text) return text;
            first = std::move(*text);
        }
        sides.push_back(std::move(first));
    }
    for (std::size_t index = 0; index < arguments->size(); ++index) {
        auto side =
            coerce(std::move((*arguments)[index]), found->arguments[index], cast_context::implicit);
        if (!side) return side;
        sides.push_back(std::move(*side));
    }
    const auto type = is_null_if ? sides.front().type : boolean_type;
    auto out = over(is_null_if ? expression_kind::null_if : expression_kind::is_distinct, type,
                    of.at, std::move(sides));
    out.is_type_guessed = is_null_if && out.arguments.front().has_open_type();
    out.function = found->of;
    return folded(std::move(out));
}

// ---- values of one type ------------------------------------------------------------------------

result<expression> binder::with_common_type(expression_kind kind, int at, expressions of,
                                            std::string_view what) {
    const auto common = common_type(types_of(of));
    if (!common) {
        const auto other = std::ranges::find_if(of, [&](const auto& each) {
            return each.type != unknown_type && each.type != of.front().type;
        });
        auto text =
            fmt::format("{} types {} and {} cannot be matched", what, name_of(of.front().type),
                        name_of(other == of.end() ? text_type : other->type));
        return refuse_types({at, std::move(text)}, common_type(open_types_of(of)).has_value());
    }
    const bool is_open = std::ranges::any_of(of, &expression::has_open_type);
    for (auto& each : of) {
        auto fitting = coerce(std::move(each), *common, cast_context::implicit);
        if (!fitting) return refuse_types(fitting.error(), is_open);
        each = std::move(*fitting);
    }
    auto out = over(kind, *common, at, std::move(of));
    out.is_type_guessed = is_open;
    return out;
}

result<expression> binder::bind_same_type(const node& of) {
    auto arguments = bind_all(of.arguments);
    if (!arguments) return std::unexpected(arguments.error());
    if (of.kind == node_kind::greatest || of.kind == node_kind::least)
        return bind_call_of(of.kind == node_kind::greatest ? "(greatest)" : "(least)", of.at,
                            std::move(*arguments), false);
    const bool is_array = of.kind == node_kind::array;
    if (is_array && arguments->empty())
        return refuse(of.at, "cannot determine the type of an empty array; write ARRAY[]::text[]");
    auto out = with_common_type(is_array ? expression_kind::array : expression_kind::coalesce,
                                of.at, std::move(*arguments), is_array ? "ARRAY" : "COALESCE");
    if (!out) return out;
    if (is_array) {
        if (out->type.is_array) return refuse(of.at, "nested arrays are not supported");
        out->type = out->type.array();
    }
    return folded(std::move(*out));
}

result<expression> binder::bind_case(const node& of) {
    expressions conditions;
    expressions results;
    std::size_t index = of.has_value ? 1 : 0;
    const auto end = of.arguments.size() - (of.has_else ? 1 : 0);
    for (; index < end; index += 2) {
        node condition = of.arguments[index];
        if (of.has_value) {
            node equal;
            equal.kind = node_kind::operation;
            equal.at = condition.at;
            equal.text = "=";
            equal.arguments = {of.arguments.front(), std::move(condition)};
            condition = std::move(equal);
        }
        auto when = bind_as(condition, boolean_type, "argument of CASE/WHEN");
        if (!when) return when;
        conditions.push_back(std::move(*when));
        auto then = bind(of.arguments[index + 1]);
        if (!then) return then;
        results.push_back(std::move(*then));
    }
    auto otherwise = of.has_else ? bind(of.arguments.back())
                                 : result<expression>(constant(unknown_type, of.at, null_datum()));
    if (!otherwise) return otherwise;
    results.push_back(std::move(*otherwise));
    auto out = with_common_type(expression_kind::case_when, of.at, std::move(results), "CASE");
    if (!out) return out;
    expressions all;
    for (std::size_t at = 0; at < conditions.size(); ++at) {
        all.push_back(std::move(conditions[at]));
        all.push_back(std::move(out->arguments[at]));
    }
    all.push_back(std::move(out->arguments.back()));
    out->arguments = std::move(all);
    return out;
}

}  // namespace weir::transforms::sql
