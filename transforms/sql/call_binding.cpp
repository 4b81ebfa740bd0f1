// The binder's calls of functions and operators: choosing the overload, converting the arguments
// and checking those that are constant. Pure.
#include <fmt/format.h>

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/nearest_name.hpp"
#include "transforms/sql/aggregate.hpp"
#include "transforms/sql/binder.hpp"
#include "transforms/sql/function_table.hpp"
#include "transforms/sql/resolution.hpp"

namespace weir::transforms::sql {
namespace {

// The type json is jsonb here, and so are its functions.
std::string_view table_name(std::string_view name) {
    if (name == "!=") return "<>";
    if (name == "to_json" || name == "array_to_json") return "to_jsonb";
    if (!name.starts_with("json_")) return name;
    const auto found = functions_named(std::string(name).insert(4, "b"));
    return found.empty() ? name : found.front().name;
}

std::string suggestion_for(std::string_view name) {
    if (!functions_named(name).empty()) return {};
    if (name == "ifnull" || name == "nvl") return "; did you mean coalesce?";
    std::vector<std::string_view> names = {"coalesce", "nullif", "greatest", "least", "trim"};
    std::ranges::copy(aggregate_names(), std::back_inserter(names));
    std::ranges::copy_if(function_names(), std::back_inserter(names),
                         [](auto each) { return base::is_lower(each[0]); });
    const auto nearest = base::nearest_of(names, name);
    return nearest.empty() ? "" : fmt::format("; did you mean {}?", nearest);
}

result<void> check_constants(const expression& call, connect::data::arena& memory) {
    std::vector<datum> values;
    std::vector<type> types;
    for (const auto& each : call.arguments) {
        values.push_back(each.is_constant() ? each.constant : null_datum());
        types.push_back(each.type);
    }
    std::unique_ptr<call_memory> kept;
    call_context context{.memory = memory, .types = types, .kept = &kept};
    datum unused;
    if (call.function->check(context, values.data(), unused)) return {};
    return refuse(call.arguments[1].at, std::move(context.error));
}

// The template decides whether to_char formats a dynamic value as a number or as a time.
bool is_number_template(const expression& of) {
    const bool is_text = of.type == unknown_type || of.type == text_type;
    if (!is_text || !of.is_constant() || of.constant.is_null) return false;
    const auto text = of.constant.text();
    return text.find_first_of("90") != text.npos && text.find_first_of("YyHh:") == text.npos;
}

bool is_sorting_cast(const expression& of) {
    return of.kind == expression_kind::cast &&
           of.run == find_cast(type_id::dynamic, type_id::jsonb)->run;
}

}  // namespace

std::vector<type> binder::types_of(std::span<const expression> of) {
    std::vector<type> out;
    for (const auto& each : of)
        out.push_back(each.type);
    return out;
}

std::vector<type> binder::open_types_of(std::span<const expression> of) {
    std::vector<type> out;
    for (const auto& each : of)
        out.push_back(each.has_open_type() ? type{type_id::dynamic} : each.type);
    return out;
}

result<expression> binder::bind_call(std::string_view name, const syntax_node& of) {
    if (is_aggregate(name))
        return refuse(of.at, fmt::format("{} is an aggregate, which is not allowed here", name));
    if (of.is_star || of.is_distinct)
        return refuse(of.at,
                      fmt::format("{} is not an aggregate function{}", name, suggestion_for(name)));
    if (name.starts_with('('))
        return refuse(of.at, fmt::format("function does not exist: {}", name));
    if (name == "user" && of.arguments.empty()) {
        // The grammar reads this word as the session's user. There is none, so it is a column.
        auto column = of;
        column.kind = node_kind::column;
        return bind(column);
    }
    auto arguments = bind_all(of.arguments);
    if (!arguments) return std::unexpected(arguments.error());
    if (name == "to_char" && arguments->size() == 2 && arguments->front().type.is_dynamic()) {
        const auto as =
            is_number_template(arguments->back()) ? type_id::numeric : type_id::timestamptz;
        auto value = coerce(std::move(arguments->front()), {as}, cast_context::implicit);
        if (!value) return value;
        arguments->front() = std::move(*value);
    }
    return bind_call_of(table_name(name), of.at, std::move(*arguments),
                        of.kind == node_kind::operation);
}

// In left(text, n + 1) the sum is a numeric only because n is dynamic. It may become an integer.
void binder::use_guessed_integers(std::string_view name, expressions& arguments, bool is_operator) {
    constexpr type numeric = {type_id::numeric};
    auto types = types_of(arguments);
    for (std::size_t index = 0; index < types.size(); ++index) {
        if (arguments[index].is_type_guessed && types[index] == numeric)
            types[index] = {type_id::int4};
    }
    const auto found = resolve_call(name, types, is_operator);
    for (std::size_t index = 0; found && index < types.size(); ++index) {
        auto& each = arguments[index];
        if (each.type != numeric) continue;
        if (auto made = coerce(each, found->arguments[index], cast_context::assignment))
            each = std::move(*made);
    }
}

result<expression> binder::bind_call_of(std::string_view name, int at, expressions arguments,
                                        bool is_operator) {
    const bool is_open = std::ranges::any_of(arguments, &expression::has_open_type);
    const auto results = is_open ? possible_results(name, open_types_of(arguments)).size() : 0;
    auto found = resolve_call(name, types_of(arguments), is_operator);
    if (!found && results > 0) {
        use_guessed_integers(name, arguments, is_operator);
        found = resolve_call(name, types_of(arguments), is_operator);
    }
    if (!found)
        return refuse_types({at, found.error() + (is_operator ? "" : suggestion_for(name))},
                            results > 0);
    expression out;
    out.kind = expression_kind::call;
    out.type = found->result;
    out.at = at;
    out.function = found->of;
    out.is_type_guessed = results > 1 || (is_open && found->of->result.id == type_id::any);
    for (std::size_t index = 0; index < arguments.size(); ++index) {
        auto fitting =
            coerce(std::move(arguments[index]), found->arguments[index], cast_context::implicit);
        if (!fitting)
            return refuse_types(fitting.error(), is_open && (is_operator || out.is_type_guessed));
        out.arguments.push_back(std::move(*fitting));
    }
    return finish_call(std::move(out));
}

result<expression> binder::finish_call(expression call) {
    if (call.function->check != nullptr) {
        if (const auto valid = check_constants(call, memory_); !valid)
            return std::unexpected(valid.error());
    }
    if (!call.function->accepts_unsorted || !is_sorting_cast(call.arguments.front()))
        return folded(std::move(call));
    // Sort the part that is found instead of the whole value. In a -> 'b' ->> 'c' the next call
    // removes that cast again.
    auto unsorted = std::move(call.arguments.front().arguments.front());
    call.arguments.front() = std::move(unsorted);
    if (call.type.id != type_id::jsonb) return folded(std::move(call));
    call.type = {type_id::dynamic};
    return coerce(folded(std::move(call)), {type_id::jsonb}, cast_context::implicit);
}

}  // namespace weir::transforms::sql
