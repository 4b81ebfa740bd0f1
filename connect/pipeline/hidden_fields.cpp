#include "connect/pipeline/hidden_fields.hpp"

#include <algorithm>
#include <set>

#include "base/text/ascii.hpp"
#include "base/text/glob.hpp"
#include "connect/kafka/client.hpp"
#include "connect/pipeline/sink_steps.hpp"
#include "connect/pipeline/step_facts.hpp"
#include "connect/pipeline/view_check.hpp"

namespace weir::connect::pipeline {
namespace {

using name_set = std::set<std::string, std::less<>>;

bool flattens(const data::transform_step& step) {
    return step.type.ends_with("Flatten$Value");
}

// Whether the step at this index may get the row of a change event, and not the event.
bool sees_row(const component& of, std::size_t index) {
    const auto extracts = [](const data::transform_step& step) {
        return may_unwrap(step) || step.type.ends_with("ExtractField$Value");
    };
    const auto later = std::span(of.smt).subspan(index);
    return std::ranges::none_of(later, extracts) &&
           (std::ranges::none_of(later, flattens) || std::ranges::any_of(of.smt, extracts));
}

// Adds the names that these fields have before the component's steps.
name_set with_input_names(const component& of, name_set names) {
    for (const auto& [output, input] : renamed_fields(of)) {
        if (names.contains(output)) names.insert(input);
    }
    if (std::ranges::none_of(of.smt, flattens)) return names;
    for (const auto& name : name_set(names)) {
        for (const std::string_view side : {"after", "before"}) {
            if (name.starts_with(side) && name.size() > side.size() + 1)
                names.insert(name.substr(side.size() + 1));
        }
    }
    return names;
}

bool has_any(const name_set& names, const std::vector<std::string_view>& fields) {
    return std::ranges::any_of(fields, [&](auto each) { return names.contains(each); });
}

// Whether the step may add one of these fields.
bool inserts(const data::transform_step& step, const name_set& names) {
    return step.type.contains("InsertField") &&
           std::ranges::any_of(step.options, [&](const auto& each) {
               return each.first.ends_with(".field") &&
                      names.contains(base::trim(each.second, "?!"));
           });
}

// Whether `names` has the field, or a name that a Flatten among the steps makes of its members.
bool has_member(const name_set& names, std::string_view field,
                std::span<const data::transform_step> steps) {
    const auto flatten = std::ranges::find_if(steps, flattens);
    if (names.contains(field) || flatten == steps.end()) return names.contains(field);
    const auto delimiter = kafka::value_of(flatten->options, "delimiter");
    const auto prefix = std::string(field).append(delimiter.empty() ? "." : delimiter);
    return std::ranges::any_of(names, [&](const auto& each) { return each.starts_with(prefix); });
}

// `outputs` are the names that the field has had after the component's steps.
weir_field_hiding hiding_by_steps(const component& of, const std::string& topic,
                                  const name_set& outputs) {
    const auto names = with_input_names(of, outputs);
    // A field that is renamed and hidden at once is no longer written under its former name.
    auto all_names = names;
    for (const auto& [output, input] : renamed_fields(of)) {
        if (outputs.contains(input)) all_names.insert(output);
    }
    auto out = WEIR_FIELD_CLEAR;
    for (std::size_t index = 0; index < of.smt.size(); ++index) {
        const auto& step = of.smt[index];
        if (step.type.ends_with("$Key") || (!topic.empty() && skips_input(of, index, topic)))
            continue;
        const auto kept = kept_fields(step);
        const auto later = std::span(of.smt).subspan(index);
        if (std::ranges::any_of(later, [&](const auto& each) { return inserts(each, names); }))
            continue;
        const auto is_kept = [&](std::string_view field) {
            return has_member(all_names, field, later);
        };
        if (!kept.empty() && sees_row(of, index) && std::ranges::none_of(kept, is_kept))
            return WEIR_FIELD_EXCLUDED;
        if (!has_any(all_names, hidden_fields(step))) continue;
        if (!step.type.contains("MaskField") || !has_any(names, hidden_fields(step)))
            return WEIR_FIELD_EXCLUDED;
        out = WEIR_FIELD_MASKED;
    }
    return out;
}

// The last two names of a column rule, in lower case. Each is empty if it is a pattern.
struct rule_names {
    std::string table;
    std::string column;
};

rule_names names_in(std::string rule) {
    if (rule.find_first_of("|,") != std::string::npos) return {};
    const auto take_last = [&] {
        const auto dot = rule.rfind('.');
        auto name = base::lower(rule.substr(dot + 1));
        rule.resize(dot == std::string::npos ? 0 : dot);
        if (rule.ends_with('\\')) rule.pop_back();
        return name.find_first_of("*?+[](){}\\$\"") == std::string::npos ? name : "";
    };
    auto column = take_last();
    // In a regular expression, the dot may have been a wildcard within the column's name.
    return {.table = column.empty() ? "" : take_last(), .column = column};
}

// With `counts_patterns`, a rule that does not spell out the column counts too.
bool rule_may_match(const component& source, const input_field& field, const std::string& text,
                    bool counts_patterns) {
    const auto rule = names_in(text);
    const bool names_table = !has_wildcard(field.topic) && keeps_tables_apart(source) &&
                             std::ranges::none_of(source.smt, is_router);
    if (names_table && !base::lower(field.topic).contains(rule.table)) return false;
    return rule.column.empty() ? counts_patterns : base::lower(field.name) == rule.column;
}

bool rule_excludes(const component& source, const std::string& topic, const name_set& names,
                   bool counts_patterns) {
    const auto names_any = [&](const std::string& text, bool by_pattern) {
        return std::ranges::any_of(names, [&](const std::string& name) {
            return rule_may_match(source, {topic, name}, text, by_pattern);
        });
    };
    const auto may_match = [&](const std::string& text) {
        return names_any(text, counts_patterns);
    };
    const auto matches = [&](const std::string& text) { return names_any(text, false); };
    const auto leaves_out = [&](std::span<const std::string> included) {
        return counts_patterns && !included.empty() && std::ranges::none_of(included, matches);
    };
    return std::ranges::any_of(list_of(source, "columns.exclude"), may_match) ||
           std::ranges::any_of(list_of(source, "column.exclude.list"), may_match) ||
           leaves_out(list_of(source, "columns.include")) ||
           leaves_out(list_of(source, "column.include.list"));
}

// Whether it may drop the record with the header, or rename the column that the header names.
bool defeats_header(const component& of) {
    const auto drops_rows = [](const data::transform_step& step) {
        return is_filter(step) && !step.predicate.ends_with("RecordIsTombstone");
    };
    return of.kind == component_kind::transform || !renamed_fields(of).empty() ||
           std::ranges::any_of(of.smt, flattens) || std::ranges::any_of(of.smt, drops_rows);
}

// Searches the writers of a topic, and theirs in turn.
struct exclusion_search {
    const component_list& all;
    std::set<const component*> seen = {};

    bool find(const std::string& topic, const name_set& names, bool lacks_header) {
        return std::ranges::any_of(all, [&](const component* each) {
            return may_write(*each, topic) && find_in(*each, topic, names, lacks_header);
        });
    }

    bool find_in(const component& writer, const std::string& topic, const name_set& names,
                 bool lacks_header) {
        const bool is_source = writer.kind == component_kind::source;
        // SQL that lists its columns loses one only by an edit.
        if (!is_source && (!selects_all(writer) || !seen.insert(&writer).second)) return false;
        const bool knows_topic =
            !has_wildcard(topic) && std::ranges::none_of(writer.smt, is_router);
        if (hiding_by_steps(writer, knows_topic ? topic : "", names) == WEIR_FIELD_EXCLUDED)
            return true;
        const auto inputs = with_input_names(writer, names);
        lacks_header |= defeats_header(writer);
        if (is_source) return rule_excludes(writer, topic, inputs, lacks_header);
        return std::ranges::any_of(
            writer.from, [&](const auto& each) { return find(each, inputs, lacks_header); });
    }
};

bool rule_changes(const component& source, const input_field& field) {
    const auto may_match = [&](std::string_view rule) {
        return rule_may_match(source, field, std::string(base::trim(rule)), true);
    };
    const auto column_rules = list_of(source, "column");
    for (std::size_t index = 1; index < column_rules.size(); index += 2) {
        if (std::ranges::any_of(base::split(column_rules[index], ','), may_match)) return true;
    }
    return rule_excludes(source, field.topic, {field.name}, true) ||
           std::ranges::any_of(std::array{"columns.mask", "columns.hash", "columns.truncate"},
                               [&](const char* option) {
                                   return std::ranges::any_of(list_of(source, option), may_match);
                               });
}

bool step_changes(const component& of, const std::string& name) {
    const auto renames_it = [&](const auto& each) {
        return each.first == name || each.second == name;
    };
    // Others, such as Cast, count if they have the name in an option.
    const auto changes_it = [&](const data::transform_step& step) {
        if (step.type.ends_with("$Key") || hides_values(step)) return false;
        if (step.type.contains("InsertField")) return inserts(step, {name});
        return changes_values(step) && std::ranges::any_of(step.options, [&](const auto& each) {
                   return std::ranges::any_of(base::split(each.second, ','), [&](auto item) {
                       return base::trim(item.substr(0, item.find(':'))) == name;
                   });
               });
    };
    return hiding_by_steps(of, "", {name}) != WEIR_FIELD_CLEAR ||
           std::ranges::any_of(renamed_fields(of), renames_it) ||
           std::ranges::any_of(of.smt, changes_it);
}

bool is_changed_upstream(const component_list& all, const input_field& field,
                         std::set<const data::stream_route*>& seen) {
    const auto changes_it = [&](const data::stream_route& route) {
        if (!route.to.empty() && !patterns_meet(route.to, field.topic)) return false;
        const auto is_it = [&](const auto& each) { return each == field.name || each == "*"; };
        return seen.insert(&route).second &&
               (std::ranges::none_of(route.passed, is_it) ||
                is_changed_upstream(all, {route.from, field.name}, seen));
    };
    return std::ranges::any_of(writers_of(all, field.topic), [&](const component* writer) {
        // A view makes its keys from its results.
        return rule_changes(*writer, field) || step_changes(*writer, field.name) ||
               (!writer->is_stateful && std::ranges::any_of(writer->routes, changes_it));
    });
}

}  // namespace

bool may_change(const component_list& all, const component& sink, const input_field& field) {
    std::set<const data::stream_route*> seen;
    return step_changes(sink, field.name) || is_changed_upstream(all, field, seen);
}

weir_field_hiding hiding_of(const component& sink, const input_field& field) {
    return hiding_by_steps(sink, field.topic, {field.name});
}

bool may_exclude(const component_list& all, const component& sink, const input_field& field) {
    exclusion_search search{all};
    const auto names = with_input_names(sink, {field.name});
    return std::ranges::any_of(
        field.topic.empty() ? sink.from : std::vector{field.topic},
        [&](const auto& each) { return search.find(each, names, defeats_header(sink)); });
}

std::vector<std::string> hidden_columns(const component& source, const data::transform_step& step) {
    if (step.type.ends_with("$Key")) return {};
    const auto fields = hidden_fields(step);
    const auto names = with_input_names(source, {fields.begin(), fields.end()});
    return {names.begin(), names.end()};
}

std::vector<std::string> kept_columns(const component& source, std::size_t index) {
    if (source.smt[index].type.ends_with("$Key") || !sees_row(source, index)) return {};
    const auto fields = kept_fields(source.smt[index]);
    const auto names = with_input_names(source, {fields.begin(), fields.end()});
    return {names.begin(), names.end()};
}

}  // namespace weir::connect::pipeline
