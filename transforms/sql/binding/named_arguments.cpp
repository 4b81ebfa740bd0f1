#include "transforms/sql/binding/named_arguments.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "transforms/sql/functions/function_table.hpp"
#include "transforms/sql/functions/resolution.hpp"
#include "transforms/sql/syntax/name_suggestion.hpp"

namespace weir::transforms::sql {
namespace {

struct parameter {
    std::string_view name;
    std::string_view fallback = {};            // empty: required
    std::optional<std::size_t> argument = {};  // of the call
};
using parameter_list = std::vector<parameter>;

parameter_list parameters_of(const function& of) {
    parameter_list out;
    for (auto rest = of.parameters; !rest.empty();) {
        const auto name = rest.substr(0, rest.find_first_of("=,"));
        rest.remove_prefix(name.size());
        out.push_back({name});
        if (rest.starts_with('=')) {
            out.back().fallback = rest.substr(0, rest.find(',', 2)).substr(1);
            rest.remove_prefix(out.back().fallback.size() + 1);
        }
        if (!rest.empty()) rest.remove_prefix(1);
    }
    return out;
}

bool is_named_argument(const syntax_node& of) {
    return of.kind == node_kind::named_argument;
}

result<parameter_list> matched_parameters(const function& of, const syntax_node& call) {
    auto out = parameters_of(of);
    if (call.arguments.size() > out.size())
        return refuse(call.at, fmt::format("{} takes at most {} arguments", of.name, out.size()));
    for (std::size_t index = 0; index < call.arguments.size(); ++index) {
        const auto& each = call.arguments[index];
        const auto found = is_named_argument(each)
                               ? std::ranges::find(out, each.text, &parameter::name)
                               : out.begin() + static_cast<std::ptrdiff_t>(index);
        if (found == out.end()) {
            std::vector<std::string_view> names;
            std::ranges::transform(out, std::back_inserter(names), &parameter::name);
            return refuse(each.at, fmt::format("{} has no parameter \"{}\"; {}", of.name, each.text,
                                               name_suggestion(each.text, names, "parameters")));
        }
        if (found->argument)
            return refuse(each.at,
                          fmt::format("argument name \"{}\" used more than once", each.text));
        found->argument = index;
    }
    for (const auto& each : out) {
        if (!each.argument && each.fallback.empty())
            return refuse(call.at, fmt::format("{} needs the argument \"{}\"", of.name, each.name));
    }
    return out;
}

bool accepts_types(std::string_view name, const parameter_list& parameters,
                   std::span<const expression> arguments) {
    std::vector<type> types;
    types.reserve(parameters.size());
    for (const auto& each : parameters)
        types.push_back(each.argument ? arguments[*each.argument].type : unknown_type);
    return resolve_call(name, types, false).has_value();
}

}  // namespace

result<void> arrange_arguments(std::string_view name, const syntax_node& call,
                               std::vector<expression>& arguments) {
    const auto named = std::ranges::find_if(call.arguments, is_named_argument);
    const auto late = std::find_if_not(named, call.arguments.end(), is_named_argument);
    if (late != call.arguments.end())
        return refuse(late->at, "positional argument cannot follow named argument");
    const bool has_names = named != call.arguments.end();
    const auto overloads = functions_named(name);
    const bool is_complete = std::ranges::count(overloads, arguments.size(), &function::count) > 0;
    if (overloads.empty() || (!has_names && is_complete)) return {};

    // The first overload that fits, or else the error of the one with the most parameters.
    result<parameter_list> chosen = refuse(has_names ? named->at : call.at,
                                           fmt::format("{} does not take named arguments", name));
    std::size_t count_max = 0;
    for (const auto& each : overloads) {
        if (each.parameters.empty()) continue;
        auto matched = matched_parameters(each, call);
        const bool fits = matched && accepts_types(name, *matched, arguments);
        if (fits || (!chosen && (matched || each.count > count_max))) chosen = std::move(matched);
        if (fits) break;
        count_max = std::max<std::size_t>(count_max, each.count);
    }
    if (!chosen) return has_names ? result<void>(std::unexpected(chosen.error())) : result<void>();
    std::vector<expression> arranged;
    for (const auto& each : *chosen) {
        arranged.push_back(
            each.argument ? std::move(arguments[*each.argument])
                          : constant_expression(unknown_type, call.at, text_datum(each.fallback)));
    }
    arguments = std::move(arranged);
    return {};
}

}  // namespace weir::transforms::sql
