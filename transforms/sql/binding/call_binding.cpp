// The binder's calls of functions and operators: choosing the overload, converting the arguments
// and checking those that are constant. Pure.
#include <fmt/format.h>

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/glob.hpp"
#include "base/text/nearest_name.hpp"
#include "transforms/sql/aggregate.hpp"
#include "transforms/sql/binding/binder.hpp"
#include "transforms/sql/binding/named_arguments.hpp"
#include "transforms/sql/binding/set_function.hpp"
#include "transforms/sql/functions/function_table.hpp"
#include "transforms/sql/functions/resolution.hpp"
#include "transforms/sql/syntax/name_suggestion.hpp"

namespace weir::transforms::sql {
namespace {

// The type json is jsonb here, and so are its functions.
std::string_view table_name(std::string_view name) {
    if (name == "!=") return "<>";
    if (name == "to_json" || name == "array_to_json" || name == "row_to_json") return "to_jsonb";
    if (!name.starts_with("json_")) return name;
    const auto found = functions_named(std::string(name).insert(4, "b"));
    return found.empty() ? name : found.front().name;
}

std::string suggestion_for(std::string_view name) {
    if (!functions_named(name).empty()) return {};
    if (name == "tumble" || name == "hop" || name == "session")
        return "; a window belongs in FROM: FROM clicks, tumble(ts, '1 minute') GROUP BY "
               "window_start";
    if (name == "ifnull" || name == "nvl") return "; did you mean coalesce?";
    std::vector<std::string_view> names = {
        "coalesce", "nullif",   "greatest",    "least",
        "trim",     "try_cast", "row_to_json", "pg_input_is_valid"};
    std::ranges::transform(set_functions(), std::back_inserter(names), &set_function::name);
    std::ranges::copy(aggregate_names(), std::back_inserter(names));
    std::ranges::copy_if(function_names(), std::back_inserter(names),
                         [](auto each) { return base::is_lower(each[0]); });
    const auto nearest = base::nearest_of(names, name);
    return nearest.empty() ? "" : fmt::format("; did you mean {}?", nearest);
}

bool is_unsupported_aggregate(std::string_view name) {
    constexpr std::string_view names[] = {"any_value", "bit_and",   "bit_or",    "bit_xor",
                                          "corr",      "covar_pop", "covar_samp"};
    return name.starts_with("regr_") || std::ranges::count(names, name) > 0;
}

// Runs `check` or `members` of the function over the arguments that are constant.
result<datum> run_on_constants(call_function hook, const expression& call,
                               connect::data::arena& memory) {
    std::vector<datum> values;
    std::vector<type> types;
    for (const auto& each : call.arguments) {
        values.push_back(each.is_constant() ? each.constant : null_datum());
        types.push_back(each.type);
    }
    std::unique_ptr<call_memory> kept;
    call_context context{.memory = memory, .types = types, .kept = &kept};
    datum out;
    if (hook == nullptr || hook(context, values.data(), out)) return out;
    return refuse(call.arguments.size() > 1 ? call.arguments[1].at : call.at,
                  std::move(context.error));
}

// The template decides whether to_char formats a dynamic value as a number or as a time.
bool is_number_template(const expression& of) {
    if (!of.is_literal_text()) return false;
    const auto text = of.constant.text();
    return text.find_first_of("90") != text.npos && text.find_first_of("YyHh:") == text.npos;
}

// The literal decides whether <<, >> or && beside a dynamic value is the operator of inet.
bool is_network_literal(std::string_view sign, const expression& of) {
    if (sign != "<<" && sign != ">>" && sign != "&&") return false;
    if (of.type != unknown_type || !of.is_literal_text()) return false;
    const auto text = of.constant.text();
    return !text.contains('{') && text.find_first_of(".:/") != text.npos;
}

result<void> check_member(std::string_view name, std::span<const expression> arguments, int at) {
    constexpr std::string_view readers[] = {"(member)", "->", "->>", "jsonb_extract_path",
                                            "jsonb_extract_path_text"};
    if (arguments.size() < 2 || arguments[0].members.empty()) return {};
    if (std::ranges::count(readers, name) == 0 || !arguments[1].is_literal_text()) return {};
    const auto member = arguments[1].constant.text();
    if (may_have_member(arguments[0], member)) return {};
    return refuse(at, fmt::format("field \"{}\" does not exist; {}", member,
                                  name_suggestion(member, member_names(arguments[0]), "fields")));
}

// In to_jsonb(u) - 'doc', the column doc is not read at all. A change may lack its value.
bool drop_row_columns(expression& row, const expression& names) {
    const auto dropped = literal_texts(names);
    if (dropped.empty() || row_pairs(row).empty()) return false;
    auto& pairs = row.arguments;
    std::vector<expression> kept;
    for (std::size_t index = 0; index < pairs.size(); index += 2) {
        const bool is_dropped = std::ranges::any_of(dropped, [&](const datum& each) {
            return !each.is_null && each.text() == pairs[index].constant.text();
        });
        if (is_dropped) continue;
        kept.push_back(std::move(pairs[index]));
        kept.push_back(std::move(pairs[index + 1]));
    }
    pairs = std::move(kept);
    row.members = {};
    row.is_row = false;
    return true;
}

bool is_sorting_cast(const expression& of) {
    return of.kind == expression_kind::cast &&
           of.run == find_cast(type_id::dynamic, type_id::jsonb)->run;
}

}  // namespace

// A name with * is a pattern.
bool may_have_member(const expression& of, std::string_view name) {
    return of.members.empty() || std::ranges::any_of(of.members, [&](const datum& each) {
               if (each.is_null) return false;
               return each.text().contains('*') ? base::glob_matches(each.text(), name)
                                                : each.text() == name;
           });
}

std::vector<std::string_view> member_names(const expression& of) {
    std::vector<std::string_view> out;
    for (const auto& each : of.members) {
        if (!each.is_null && !each.text().contains('*')) out.push_back(each.text());
    }
    return out;
}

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
    if (is_aggregate(name) && !of.is_over)
        return refuse(of.at, fmt::format("{} is an aggregate, which is not allowed here", name));
    if (is_unsupported_aggregate(name))
        return refuse(of.at, fmt::format("the aggregate {} is not supported; the aggregates are {}",
                                         name, fmt::join(aggregate_names(), ", ")));
    if (of.is_over)
        return refuse(of.at, fmt::format("{}() OVER (...) is not supported here: it belongs in the "
                                         "select list or ORDER BY of a select over a topic",
                                         name));
    if (name == "grouping") return refuse(of.at, "GROUPING needs GROUP BY over a topic");
    if (of.is_within_group)
        return refuse(of.at, fmt::format("{} with WITHIN GROUP is not supported{}", name,
                                         suggestion_for(name)));
    if (is_window_function(name))
        return refuse(of.at, fmt::format("window function {} requires an OVER clause", name));
    const auto last = of.arguments.empty() ? node_kind::null : of.arguments.back().kind;
    const bool has_clause = last == node_kind::call_filter || last == node_kind::sort_key;
    if (of.is_star || of.is_distinct || has_clause)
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
    if (set_function_of(of) != nullptr)
        return refuse(of.at, fmt::format("{} returns rows, which is allowed only in FROM and in "
                                         "the select list",
                                         name));
    if (name == "pg_input_is_valid") return bind_input_test(of);
    name = table_name(name);
    if (name == "to_jsonb" && of.arguments.size() == 1) return bind_to_jsonb(of);
    auto arguments = bind_arguments(name, of);
    if (!arguments) return std::unexpected(arguments.error());
    return bind_call_of(name, of.at, std::move(*arguments), of.kind == node_kind::operation);
}

result<std::vector<expression>> binder::bind_arguments(std::string_view name,
                                                       const syntax_node& call) {
    auto out = bind_all(call.arguments);
    if (!out || call.kind != node_kind::call) return out;
    if (auto arranged = arrange_arguments(name, call, *out); !arranged)
        return std::unexpected(arranged.error());
    return out;
}

result<expression> binder::bind_to_jsonb(const syntax_node& of) {
    const auto& argument = of.arguments.front();
    if (argument.kind == node_kind::named_argument)
        return refuse(argument.at, "to_jsonb does not take named arguments");
    const bool is_name = argument.kind == node_kind::column;
    auto value = is_name ? replaced(argument) : bind(argument);
    if (!value) value = bind_column(argument, true);
    auto& bound = *value;
    if (!bound) return std::move(bound);
    if (bound->type != type{type_id::jsonb})
        return bind_call_of("to_jsonb", of.at, list_of(std::move(*bound)));
    // As in Postgres, the JSON of a row has no columns that could be misspelt.
    if (std::exchange(bound->is_row, false)) bound->members = {};
    return std::move(bound);
}

result<void> binder::decide_by_literal(std::string_view name, expressions& arguments) {
    for (std::size_t side = 0; side < 2 && arguments.size() == 2; ++side) {
        auto& value = arguments[side];
        const auto& other = arguments[1 - side];
        if (!value.type.is_dynamic()) continue;
        const bool is_formatted = name == "to_char" && side == 0;
        if (!is_formatted && !is_network_literal(name, other)) continue;
        const auto as = !is_formatted               ? type_id::inet
                        : is_number_template(other) ? type_id::numeric
                                                    : type_id::timestamptz;
        auto decided = coerce(std::move(value), {as}, cast_context::implicit);
        if (!decided) return std::unexpected(decided.error());
        value = std::move(*decided);
    }
    return {};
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
        const auto wanted = found->arguments[index];
        if (each.type != numeric || !is_coercible(numeric, wanted, cast_context::assignment))
            continue;
        each = *coerce(std::move(each), wanted, cast_context::assignment);
    }
}

result<expression> binder::bind_call_of(std::string_view name, int at, expressions arguments,
                                        bool is_operator) {
    if (const auto known = check_member(name, arguments, at); !known)
        return std::unexpected(known.error());
    names_.note_call(name, arguments);
    if (name == "-" && arguments.size() == 2 && drop_row_columns(arguments[0], arguments[1]))
        return std::move(arguments[0]);
    if (const auto decided = decide_by_literal(name, arguments); !decided)
        return std::unexpected(decided.error());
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
    if (found->of->mixes_types && found->result == text_type &&
        std::ranges::any_of(arguments, &expression::is_certain_row))
        return refuse(at, fmt::format("{} does not take a whole row; use to_jsonb() first", name));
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
    if (const auto* of = call.function; of->check != nullptr || of->members != nullptr) {
        const auto valid = run_on_constants(of->check, call, memory_);
        const auto members = valid ? run_on_constants(of->members, call, memory_) : valid;
        if (!members) return std::unexpected(members.error());
        if (!members->is_null) call.members = members->array();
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
