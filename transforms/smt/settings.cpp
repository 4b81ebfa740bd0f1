#include "transforms/smt/settings.hpp"

#include <algorithm>
#include <limits>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "base/text/nearest_name.hpp"
#include "base/text/numbers.hpp"

namespace weir::transforms::smt {
namespace {

std::vector<std::string> parts_of(std::string_view text) {
    std::vector<std::string> out;
    text = base::java_trim(text);
    if (text.empty()) return out;
    for (const auto each : base::split(text, ','))
        out.emplace_back(base::java_trim(each));
    return out;
}

std::optional<std::int32_t> parse_int(std::string_view text) {
    if (text.starts_with('+')) text.remove_prefix(1);
    return base::parse_number<std::int32_t>(text);
}

std::string invalid(std::string_view name, std::string_view value, std::string_view why) {
    return std::string("Invalid value ")
        .append(value)
        .append(" for configuration ")
        .append(name)
        .append(": ")
        .append(why);
}

bool is_one_of(std::string_view value, std::string_view valid, bool any_case) {
    while (true) {
        const auto bar = valid.find('|');
        const auto each = valid.substr(0, bar);
        if (any_case ? base::equals_ignoring_case(each, value) : each == value) return true;
        if (bar == std::string_view::npos) return false;
        valid.remove_prefix(bar + 1);
    }
}

// Empty, or what is wrong with a list.
std::string wrong_with_list(const option& of, std::string_view value) {
    auto parts = parts_of(value);
    if (of.filled && parts.empty())
        return std::string("Configuration '")
            .append(of.name)
            .append("' must not be empty. Valid values include: any non-empty value");
    if (of.type == option_type::list && std::ranges::any_of(parts, &std::string::empty))
        return std::string("Configuration '").append(of.name).append("' values must not be empty.");
    return {};
}

}  // namespace

std::string suggestion(std::string_view wrong, std::span<const std::string_view> names) {
    std::string_view nearest;
    auto best = std::max<std::size_t>(2, wrong.size() / 3) + 1;
    for (const auto& each : names) {
        const auto away = base::edit_distance(base::lower(wrong), base::lower(each));
        if (away >= best) continue;
        best = away;
        nearest = each;
    }
    if (nearest.empty()) return {};
    return std::string("; did you mean ").append(nearest).append("?");
}

settings::settings(const written_options& written, std::span<const option> table,
                   findings& problems) {
    std::vector<std::string_view> names;
    for (const auto& each : table)
        names.push_back(each.name);
    for (const auto& [name, value] : written) {
        if (std::ranges::find(names, std::string_view(name)) == names.end())
            problems.push_back({name, "unknown option" + suggestion(name, names)});
    }
    for (const auto& each : table) {
        const auto found =
            std::ranges::find(written, each.name, &written_options::value_type::first);
        if (found != written.end()) {
            check(each, std::string(base::java_trim(found->second)), problems);
        } else if (each.required) {
            problems.push_back(
                {std::string(each.name), std::string("Missing required configuration \"")
                                             .append(each.name)
                                             .append("\" which has no default value.")});
        } else if (each.initial.data() != nullptr) {
            values_.emplace_back(each.name, each.initial);
        }
    }
}

void settings::check(const option& of, const std::string& value, findings& problems) {
    std::string wrong;
    if (of.type == option_type::boolean && base::lower(value) != "true" &&
        base::lower(value) != "false") {
        wrong = invalid(of.name, value, "Expected value to be either true or false");
    } else if (of.type == option_type::integer && !parse_int(value)) {
        wrong = invalid(of.name, value, "Not a number of type INT");
    } else if (of.type == option_type::list || of.type == option_type::raw_list) {
        wrong = wrong_with_list(of, value);
    } else if (of.filled && value.empty()) {
        wrong = invalid(of.name, value, "String must be non-empty");
    } else if (!of.valid.empty() && !is_one_of(value, of.valid, of.any_case)) {
        std::string choices(of.valid);
        for (auto at = choices.find('|'); at != std::string::npos; at = choices.find('|', at))
            choices.replace(at, 1, ", ");
        wrong = invalid(of.name, value,
                        (of.any_case ? "String must be one of (case insensitive): "
                                     : "String must be one of: ") +
                            choices);
    }
    if (wrong.empty()) {
        values_.emplace_back(of.name, value);
    } else {
        problems.push_back({std::string(of.name), std::move(wrong)});
    }
}

std::optional<std::string> settings::text(std::string_view name) const {
    const auto found =
        std::ranges::find(values_, name, &std::pair<std::string_view, std::string>::first);
    if (found == values_.end()) return std::nullopt;
    return found->second;
}

bool settings::boolean(std::string_view name) const {
    return base::lower(text_or_empty(name)) == "true";
}

std::optional<std::int32_t> settings::integer(std::string_view name) const {
    return parse_int(text_or_empty(name));
}

std::vector<std::string> settings::list(std::string_view name) const {
    return parts_of(text_or_empty(name));
}

std::vector<std::string> settings::names(std::string_view name) const {
    std::vector<std::string> out;
    for (auto& each : list(name))
        if (std::ranges::find(out, each) == out.end()) out.push_back(std::move(each));
    return out;
}

}  // namespace weir::transforms::smt
