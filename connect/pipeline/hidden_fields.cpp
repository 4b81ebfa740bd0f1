#include "connect/pipeline/hidden_fields.hpp"

#include <algorithm>
#include <set>

#include "base/text/ascii.hpp"
#include "connect/pipeline/sink_steps.hpp"
#include "connect/pipeline/step_facts.hpp"

namespace weir::connect::pipeline {
namespace {

using name_set = std::set<std::string>;

// The sink, and all components whose records may reach it.
component_list path_to(const component_list& all, const component& sink) {
    component_list out = {&sink};
    for (std::size_t index = 0; index < out.size(); ++index) {
        for (const auto* each : all) {
            const auto is_written = [&](const auto& input) { return may_write(*each, input); };
            if (std::ranges::any_of(out[index]->from, is_written) &&
                std::ranges::count(out, each) == 0)
                out.push_back(each);
        }
    }
    return out;
}

bool flattens(const data::transform_step& step) {
    return step.type.ends_with("Flatten$Value");
}

// The names that the field may have had on the path, in lower case.
name_set former_names(const component_list& path, std::string_view field) {
    name_set out = {base::lower(field)};
    for (const auto* each : path) {
        for (const auto& [now, before] : renamed_fields(*each)) {
            if (out.contains(base::lower(now))) out.insert(base::lower(before));
        }
        if (std::ranges::none_of(each->smt, flattens)) continue;
        for (const auto& name : name_set(out))
            out.insert(base::lower(column_in_event(name)));
    }
    return out;
}

bool step_excludes(const data::transform_step& step, const name_set& names) {
    if (!step.type.ends_with("ReplaceField$Value") && !step.type.ends_with("ReplaceField"))
        return false;
    const auto is_named = [&](std::string_view each) { return names.contains(base::lower(each)); };
    const auto kept = kept_fields(step);
    return std::ranges::any_of(hidden_fields(step), is_named) ||
           (!kept.empty() && std::ranges::none_of(kept, is_named));
}

// A pattern may match any column, unless it ends with a plain name.
bool rule_excludes(const component& source, const name_set& names) {
    const auto may_match = [&](const std::string& pattern) {
        const auto column = base::lower(pattern.substr(pattern.rfind('.') + 1));
        return names.contains(column) || column.empty() ||
               pattern.find_first_of("|,") != pattern.npos ||
               column.find_first_of("*?+[](){}\\$\"") != column.npos;
    };
    return std::ranges::any_of(list_of(source, "columns.exclude"), may_match) ||
           std::ranges::any_of(list_of(source, "column.exclude.list"), may_match) ||
           !list_of(source, "columns.include").empty() ||
           !list_of(source, "column.include.list").empty();
}

// Whether it may drop the record with the header, or rename the column that the header names.
bool defeats_header(const component* each) {
    return each->kind == component_kind::transform || !renamed_fields(*each).empty() ||
           std::ranges::any_of(each->smt, flattens) || std::ranges::any_of(each->smt, is_filter);
}

}  // namespace

std::vector<std::string> fields_hidden_by(const component& sink, std::string_view topic) {
    // A predicate has seen the topic before the routers.
    if (std::ranges::any_of(sink.smt, is_router)) topic = {};
    name_set out;
    for (const auto& step : sink.smt) {
        if (step.type.ends_with("$Key") || excludes_topic(step, topic)) continue;
        for (const auto each : hidden_fields(step))
            out.emplace(each);
    }
    for (const auto& [now, before] : renamed_fields(sink)) {
        if (out.contains(before)) out.insert(now);
    }
    return {out.begin(), out.end()};
}

bool may_exclude(const component_list& all, const component& sink, std::string_view field) {
    const auto path = path_to(all, sink);
    const auto names = former_names(path, field);
    const bool lacks_header = std::ranges::any_of(path, defeats_header);
    return std::ranges::any_of(path, [&](const component* each) {
        const auto excludes = [&](const auto& step) { return step_excludes(step, names); };
        return std::ranges::any_of(each->smt, excludes) ||
               (lacks_header && rule_excludes(*each, names));
    });
}

}  // namespace weir::connect::pipeline
