#include "transforms/sql/binding/binder.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/nearest_name.hpp"
#include "base/text/numbers.hpp"
#include "transforms/sql/functions/resolution.hpp"
#include "transforms/sql/syntax/stack_room.hpp"

namespace weir::transforms::sql {
namespace {

using node = syntax_node;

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
    if (stack_room_bytes() == 0) return refuse(of.at, too_deep);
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
        case node_kind::collate:
            return bind_collate(of);
        case node_kind::named_argument:
            return bind(of.arguments.front());
        case node_kind::scalar_select:
        case node_kind::array_select:
        case node_kind::exists:
            return names_.bind_subquery(of, of.at);
        case node_kind::field:
            return bind_field(of);
        case node_kind::subscript:
        case node_kind::slice:
            return bind_subscript(of);
        case node_kind::call_filter:
            return refuse(of.at, "FILTER is allowed only with an aggregate function");
        case node_kind::row:
            return refuse(of.at,
                          "ROW(...) is supported only beside another row, or before IN (SELECT "
                          "...) over a topic");
        case node_kind::grouping_set:
            return refuse(of.at, "grouping sets are not supported without a topic");
        case node_kind::frame:
        case node_kind::partition_key:
        case node_kind::sort_key:
            return refuse(of.at, "ORDER BY within a call is allowed only in an aggregate function");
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
    if (of.kind == node_kind::null) return constant_expression(unknown_type, of.at, null_datum());
    if (of.kind == node_kind::boolean)
        return constant_expression(boolean_type, of.at, boolean_datum(of.text == "true"));
    const auto kept = memory_.copy(of.text);
    if (of.kind == node_kind::string)
        return constant_expression(unknown_type, of.at, text_datum(kept));
    if (const auto number = base::parse_number<std::int64_t>(of.text)) {
        const bool is_small = of.kind == node_kind::integer;
        return constant_expression({is_small ? type_id::int4 : type_id::int8}, of.at,
                                   integer_datum(*number));
    }
    return coerce(constant_expression(unknown_type, of.at, text_datum(kept)), {type_id::numeric},
                  cast_context::written);
}

expression binder::text_constant(std::string_view text, int at) {
    return constant_expression(text_type, at, text_datum(memory_.copy(text)));
}

result<expression> binder::bind_column(const node& of, bool prefers_row) {
    auto found = prefers_row ? names_.find_row(of.names, of.at) : names_.find(of.names, of.at);
    if (!found) return std::unexpected(found.error());
    result<expression> out =
        std::move(found->value)
            .value_or(expression{
                .kind = expression_kind::column, .type = found->type, .index = found->index});
    out->at = of.at;
    for (auto index = found->names_used; out && index < of.names.size(); ++index)
        out = bind_member(std::move(*out), of.names[index], of.at);
    return out;
}

// a.* in an expression is the object itself.
result<expression> binder::bind_member(expression of, const std::string& name, int at) {
    const bool is_json = of.type.id == type_id::dynamic || of.type.id == type_id::jsonb;
    if (of.type.is_array || !is_json)
        return refuse(
            at, fmt::format("a value of type {} has no field \"{}\"", name_of(of.type), name));
    if (name == "*") return of;
    return bind_call_of("(member)", at, list_of(std::move(of), text_constant(name, at)));
}

// Of a whole row, (e).key is the column e.key and has its type.
result<expression> binder::bind_field(const node& of) {
    const auto& object = of.arguments.front();
    if (object.kind == node_kind::column && object.names.back() != "*") {
        const auto found = names_.find(object.names, object.at);
        if (found && found->value && found->value->is_row) {
            auto column = object;
            column.names.push_back(of.text);
            return bind(column);
        }
    }
    auto value = bind(object);
    return value ? bind_member(std::move(*value), of.text, of.at) : value;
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
        if (is_jsonb && !each.is_type_guessed && !is_coercible(each.type, {type_id::int4}))
            return refuse(each.at,
                          fmt::format("subscript type {} is not supported", name_of(each.type)));
        auto index = coerce(std::move(each), {type_id::int4}, cast_context::assignment);
        // The container decides whether the subscript of a jsonb is an index or a key.
        if (index && is_jsonb) index = coerce(std::move(*index), text_type, cast_context::written);
        if (!index) return index;
        each = std::move(*index);
    }
    const auto* name = is_slice         ? "(slice)"
                       : value.is_array ? "(element)"
                       : is_jsonb       ? "jsonb_extract_path"
                                        : "(subscript)";
    return bind_call_of(name, of.at, std::move(*arguments));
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
    auto out = expression_over(kind, *common, at, std::move(of));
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
        const auto& condition = of.arguments[index];
        auto when = of.has_value
                        ? bind_comparison("=", of.arguments.front(), condition, condition.at)
                        : bind_as(condition, boolean_type, "argument of CASE/WHEN");
        if (!when) return when;
        conditions.push_back(std::move(*when));
        auto then = bind(of.arguments[index + 1]);
        if (!then) return then;
        results.push_back(std::move(*then));
    }
    auto otherwise =
        of.has_else ? bind(of.arguments.back())
                    : result<expression>(constant_expression(unknown_type, of.at, null_datum()));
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
