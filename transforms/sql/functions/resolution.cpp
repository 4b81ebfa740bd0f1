#include "transforms/sql/functions/resolution.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "base/text/lists.hpp"
#include "transforms/sql/functions/function_table.hpp"
#include "transforms/sql/syntax/syntax.hpp"

namespace weir::transforms::sql {
namespace {

bool is_undecided(type of) {
    return !of.is_array && (of.id == type_id::unknown || of.id == type_id::dynamic);
}

// A function that fits, with the types that its arguments get.
struct candidate {
    const function* of = nullptr;
    std::vector<type> arguments;
    type result;

    // As it is in the table: `any` is never an exact match.
    type declared(std::size_t index) const {
        return of->arguments[std::min<std::size_t>(index, of->count - std::size_t{1})];
    }
};

// What `any` stands for: the type of the arguments that are there; nothing when they disagree.
std::optional<type> element_of(const function& of, std::span<const type> given) {
    std::vector<type> found;
    bool has_array = false;
    for (std::size_t index = 0; index < given.size(); ++index) {
        const auto& wanted = of.arguments[std::min<std::size_t>(index, of.count - std::size_t{1})];
        if (wanted.id != type_id::any && wanted.id != type_id::scalar) continue;
        if (wanted.id == type_id::scalar && given[index].is_array) return std::nullopt;
        if (wanted.is_array && !given[index].is_array && !is_undecided(given[index]))
            return std::nullopt;
        has_array = has_array || wanted.is_array;
        found.push_back(wanted.is_array ? given[index].element() : given[index]);
    }
    const auto out = common_type(found);
    if (!out || (has_array && out->is_array)) return std::nullopt;
    const bool has_literal = std::ranges::count(found, unknown_type) > 0;
    return out->is_dynamic() && has_literal ? text_type : out;
}

std::optional<candidate> fitted(const function& of, std::span<const type> given) {
    const bool fits = of.is_variadic ? given.size() >= of.count : given.size() == of.count;
    if (!fits) return std::nullopt;
    candidate out{.of = &of, .arguments = {}, .result = of.result};
    const auto element = of.mixes_types ? std::optional(text_type) : element_of(of, given);
    if (!element) return std::nullopt;
    const auto replaced = [&](type each) {
        const bool is_any = each.id == type_id::any || each.id == type_id::scalar;
        return !is_any ? each : each.is_array ? element->array() : *element;
    };
    for (std::size_t index = 0; index < given.size(); ++index) {
        out.arguments.push_back(
            replaced(of.arguments[std::min<std::size_t>(index, of.count - std::size_t{1})]));
        const bool keeps_type = of.mixes_types && out.declared(index).id == type_id::any;
        if (keeps_type && given[index] != unknown_type) out.arguments.back() = given[index];
        if (!is_coercible(given[index], out.arguments.back())) return std::nullopt;
    }
    out.result = replaced(of.result);
    return out;
}

// Keeps those with the most of something; all where none has any.
template <class Count>
void keep_best(std::vector<candidate>& from, const Count& count) {
    std::size_t best = 0;
    for (const auto& each : from)
        best = std::max(best, count(each));
    std::erase_if(from, [&](const auto& each) { return count(each) < best; });
}

// The category that a literal is taken for, by what the candidates have in that place.
std::optional<type_category> wanted_category(const std::vector<candidate>& from,
                                             std::size_t index) {
    auto out = category_of(from.front().declared(index));
    for (const auto& each : from) {
        const auto found = category_of(each.declared(index));
        if (found == type_category::text) return found;
        if (found != out) out = type_category::undecided;
    }
    return out == type_category::undecided ? std::nullopt : std::optional(out);
}

void decide_literals(std::vector<candidate>& from, std::span<const type> given) {
    auto left = from;
    for (std::size_t index = 0; index < given.size(); ++index) {
        if (!is_undecided(given[index])) continue;
        const auto category = wanted_category(from, index);
        if (!category) return;
        const bool has_preferred = std::ranges::any_of(from, [&](const auto& each) {
            return category_of(each.declared(index)) == *category &&
                   is_preferred(each.declared(index));
        });
        std::erase_if(left, [&](const auto& each) {
            const auto& wanted = each.declared(index);
            return category_of(wanted) != *category || (has_preferred && !is_preferred(wanted));
        });
    }
    if (!left.empty()) from = std::move(left);
}

// The type that all arguments have whose type is known.
std::optional<type> known_type(std::span<const type> given) {
    std::optional<type> out;
    for (const auto& each : given) {
        if (is_undecided(each)) continue;
        if (out && *out != each) return std::nullopt;
        out = each;
    }
    return out;
}

// As the manual has it: exact matches, preferred types, then guesses about literals.
void narrow(std::vector<candidate>& from, std::span<const type> given) {
    const auto count = [&](const auto& fits) {
        return [&given, fits](const candidate& each) {
            std::size_t out = 0;
            for (std::size_t index = 0; index < given.size(); ++index) {
                if (!is_undecided(given[index]) && fits(given[index], each.declared(index))) ++out;
            }
            return out;
        };
    };
    keep_best(from, count([](type is, type wanted) { return is == wanted; }));
    if (from.size() < 2) return;
    keep_best(from, count([](type is, type wanted) {
                  return is == wanted ||
                         (category_of(is) == category_of(wanted) && is_preferred(wanted));
              }));
    if (from.size() < 2) return;
    decide_literals(from, given);
    if (from.size() < 2) return;
    const auto all = known_type(given);
    if (!all) return;
    const std::vector<type> same(given.size(), *all);
    std::vector<candidate> fitting;
    std::ranges::copy_if(from, std::back_inserter(fitting), [&](const auto& each) {
        return std::ranges::equal(same, each.arguments,
                                  [](type is, type wanted) { return is_coercible(is, wanted); });
    });
    if (fitting.size() == 1) from = std::move(fitting);
}

// A literal beside a value is taken for the same type, where an operator has that exactly.
const candidate* same_types(const std::vector<candidate>& from, std::span<const type> given) {
    if (given.size() != 2 || is_undecided(given[0]) == is_undecided(given[1])) return nullptr;
    const auto known = is_undecided(given[0]) ? given[1] : given[0];
    const auto found = std::ranges::find_if(from, [&](const auto& each) {
        return each.arguments[0] == known && each.arguments[1] == known;
    });
    return found == from.end() ? nullptr : &*found;
}

std::string signature(std::string_view name, std::span<const type> given, bool is_operator) {
    std::vector<std::string> names;
    for (const auto& each : given)
        names.push_back(name_of(each));
    if (!is_operator) return fmt::format("{}({})", name, base::join(names, ", "));
    return names.size() == 1 ? fmt::format("{} {}", name, names[0])
                             : fmt::format("{} {} {}", names[0], name, names[1]);
}

// The operations that char(n), citext and enums have of their own. All others take them as text.
std::optional<resolved_call> variant_operator(std::string_view name, std::span<const type> given) {
    if (name == "octet_length" && given.size() == 1 && given[0] == type{type_id::character}) {
        auto out = *resolve_call(name, {&text_type, 1}, false);
        out.arguments = {given[0]};
        return out;
    }
    if (given.size() != 2) return std::nullopt;
    const auto own = is_undecided(given[0]) ? given[1] : given[0];
    if (own.is_array || !is_text_variant(own.id)) return std::nullopt;
    if (is_comparison(name) && (given[1] == own || is_undecided(given[1]))) {
        const auto& row = functions_named(fmt::format("(variant {})", name)).front();
        return resolved_call{&row, {own, own}, boolean_type};
    }
    // A pattern sees the padding of a char(n), and ignores the case of a citext.
    const bool is_pattern = name.starts_with('~') || name.starts_with("!~");
    if (!is_pattern || given[0] != own || !is_coercible(given[1], text_type)) return std::nullopt;
    const bool folds = own.id == type_id::citext && !name.ends_with('*');
    const auto rows = functions_named(fmt::format("{}{}", name, folds ? "*" : ""));
    const auto found =
        std::ranges::find(rows, text_type, [](const function& each) { return each.arguments[0]; });
    if (found == rows.end()) return std::nullopt;
    return resolved_call{&*found, {own, text_type}, boolean_type};
}

bool ignores_case_of_citext(std::string_view name) {
    constexpr std::string_view names[] = {
        "regexp_match", "(regexp_matches)", "regexp_replace", "regexp_split_to_array",
        "replace",      "split_part",       "strpos",         "translate"};
    return std::ranges::count(names, name) > 0;
}

// The cases in which preference_for() would give a dynamic argument the wrong type.
std::vector<type> with_decided_values(std::string_view name, std::span<const type> given) {
    constexpr type jsonb = {type_id::jsonb};
    std::vector<type> out(given.begin(), given.end());
    if (given.size() != 2 || std::ranges::none_of(given, &type::is_dynamic)) return out;
    const auto other = given[0].is_dynamic() ? given[1] : given[0];
    const auto decide = [&](type as) { std::ranges::replace_if(out, &type::is_dynamic, as); };
    if (is_comparison(name) && other.is_dynamic()) decide(jsonb);
    if (name == "||" && (other == jsonb || other.is_array)) decide(other);
    if (name == "-" && given[1] == unknown_type) decide(jsonb);
    if (name == "-" && other == type{type_id::date}) decide(other);
    if (name == "substring" && given[1].is_dynamic()) out[1] = {type_id::int4};
    return out;
}

// Higher is better. A number may have a fraction and a time may have a zone, so the types that
// keep them come before the types that lose them.
std::size_t preference_for(type wanted) {
    constexpr type_id rising[] = {type_id::int4,  type_id::int8,        type_id::float8,
                                  type_id::jsonb, type_id::timestamptz, type_id::numeric,
                                  type_id::text};
    const auto* found = std::ranges::find(rising, wanted.id);
    if (category_of(wanted) == type_category::network) return 0;
    if (wanted.is_array || found == std::end(rising)) return 1;
    return static_cast<std::size_t>(found - rising) + 2;
}

}  // namespace

bool is_coercible(type from, type to, cast_context context) {
    if (from == to || is_undecided(from)) return true;
    if (from.is_array != to.is_array) {
        // An array as text.
        return from.is_array && to == text_type && context != cast_context::implicit;
    }
    const auto* found = find_cast(from.id, to.id);
    return found != nullptr && found->context <= context;
}

std::optional<type> common_type(std::span<const type> of) {
    std::optional<type> out;
    bool has_dynamic = false;
    for (const auto& each : of) {
        has_dynamic = has_dynamic || each.id == type_id::dynamic;
        if (is_undecided(each) || out == each) continue;
        if (out && category_of(*out) != category_of(each)) return std::nullopt;
        const bool is_wider =
            out && !is_preferred(*out) && is_coercible(*out, each) && !is_coercible(each, *out);
        if (!out || is_wider) out = each;
    }
    if (!out) return has_dynamic ? type{type_id::dynamic} : text_type;
    const bool is_integer =
        out->id == type_id::int2 || out->id == type_id::int4 || out->id == type_id::int8;
    if (has_dynamic && is_integer) out->id = type_id::numeric;
    for (const auto& each : of)
        out = collated_like(*out, each);
    return out;
}

std::vector<type> possible_results(std::string_view name, std::span<const type> arguments) {
    std::vector<type> out;
    for (const auto& each : functions_named(name)) {
        const auto made = fitted(each, arguments);
        if (made && std::ranges::count(out, made->result) == 0) out.push_back(made->result);
    }
    return out;
}

std::expected<resolved_call, std::string> resolve_call(std::string_view name,
                                                       std::span<const type> arguments,
                                                       bool is_operator) {
    if (auto own = variant_operator(name, arguments)) return std::move(*own);
    if (!arguments.empty() && arguments[0] == type{type_id::citext} && ignores_case_of_citext(name))
        return std::unexpected(fmt::format(
            "{} ignores case in Postgres, which is not supported; cast the citext to text",
            signature(name, arguments, false)));
    const auto given = with_decided_values(name, arguments);
    std::vector<candidate> fitting;
    for (const auto& each : functions_named(name)) {
        if (auto made = fitted(each, given)) fitting.push_back(std::move(*made));
    }
    const auto what = is_operator ? "operator" : "function";
    if (fitting.empty()) {
        return std::unexpected(
            fmt::format("{} does not exist: {}", what, signature(name, arguments, is_operator)));
    }
    for (std::size_t index = 0; index < given.size(); ++index) {
        if (!given[index].is_dynamic()) continue;
        keep_best(fitting,
                  [&](const candidate& each) { return preference_for(each.declared(index)); });
    }
    for (auto& each : fitting) {
        for (const auto& argument : given)
            each.result = collated_like(each.result, argument);
    }
    if (const auto* same = is_operator ? same_types(fitting, given) : nullptr)
        return resolved_call{same->of, same->arguments, same->result};
    narrow(fitting, given);
    if (fitting.size() > 1) {
        return std::unexpected(fmt::format("{} is not unique: {}; add a cast, as x::text", what,
                                           signature(name, arguments, is_operator)));
    }
    return resolved_call{fitting.front().of, fitting.front().arguments, fitting.front().result};
}

}  // namespace weir::transforms::sql
