#include "connect/pipeline/view_check.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/ascii.hpp"
#include "connect/pipeline/step_facts.hpp"
#include "connect/pipeline/topic_pattern.hpp"

namespace weir::connect::pipeline {
namespace {

bool is_capture(const component& of) {
    return of.traits.captures_database;
}

// What to set so that the source writes truncate events; empty if it does.
std::string_view truncate_remedy(const component& source) {
    const auto format = source.settings.text("format");
    if (!is_capture(source) || format == "exact") return {};
    if (format == "flat") return R"(format = "exact")";
    const bool skips = source.settings.text("skipped.operations").contains('t');
    return skips ? R"("skipped.operations" = "none")" : "";
}

bool is_unwrapping(const data::transform_step& step) {
    return step.predicate.empty() && may_unwrap(step);
}

std::string option_of(const data::transform_step& step, std::string_view name) {
    const auto found = std::ranges::find(
        step.options, name, [](const auto& each) { return std::string_view(each.first); });
    return found == step.options.end() ? std::string() : base::lower(found->second);
}

// Whether the replacement has every part of the name that varies. A single dot counts as a dot.
bool keeps_topics_apart(const data::transform_step& router) {
    const auto regex = option_of(router, "regex");
    const auto replacement = option_of(router, "replacement");
    if (replacement.contains("$0")) return true;
    int depth = 0;
    int groups = 0;
    for (std::size_t at = 0; at < regex.size(); ++at) {
        const char each = regex[at];
        if (each == '\\') {
            const char escaped = regex[++at];
            if (depth == 0 && std::string_view("dsw").contains(escaped)) return false;
        } else if (each == '(') {
            ++groups;
            const bool is_used =
                regex[at + 1] != '?' && replacement.contains(fmt::format("${}", groups));
            if (depth++ == 0 && !is_used) return false;
        } else if (each == ')') {
            --depth;
        } else if (depth == 0 && std::string_view("*+?[{|").contains(each)) {
            return false;
        }
    }
    return true;
}

// Whether all records of a row keep one key in one topic, which no other row has there.
bool keeps_row_keys(const data::transform_step& step) {
    const auto type = std::string_view(step.type).substr(step.type.rfind('.') + 1);
    if (type == "RegexRouter") return keeps_topics_apart(step);
    if (type == "ByLogicalTableRouter" || type == "ToLogicalTopicRouter")
        return option_of(step, "key.enforce.uniqueness") != "false" &&
               option_of(step, "key.field.regex").empty();
    if (type == "ExtractNewRecordState" || type == "UnwrapFromEnvelope")
        return option_of(step, "route.by.field").empty() &&
               option_of(step, "drop.fields.from.key") != "true";
    if (type.ends_with("$Value")) return type != "ExtractTopic$Value";
    constexpr std::string_view harmless[] = {"DropHeaders",
                                             "ExtractChangedRecordState",
                                             "Filter",
                                             "Filter$Key",
                                             "Flatten$Key",
                                             "HeaderToValue",
                                             "HoistField$Key",
                                             "InsertHeader",
                                             "PartitionRouting",
                                             "SetSchemaMetadata$Key",
                                             "TimezoneConverter",
                                             "TombstoneHandler"};
    return std::ranges::count(harmless, type) > 0;
}

bool may_merge_tables(const component& source) {
    if (source.settings.find("topic") == nullptr) return false;
    if (source.settings.text("topic").contains("{table}")) return false;
    const auto* tables = source.settings.find("tables");
    return tables == nullptr || tables->items.size() != 1 ||
           tables->items.front().find_first_of("*?!") != std::string::npos;
}

bool rekeys(const component* source) {
    return is_capture(*source) &&
           (may_merge_tables(*source) || !std::ranges::all_of(source->smt, keeps_row_keys));
}

void add_stateless_inputs(const pipeline& of, const component& writer, const std::string& topic,
                          std::vector<std::string>& to) {
    if (writer.kind != component_kind::transform || writer.is_stateful) return;
    for (const auto& route : writer.routes) {
        if (route.to != topic || std::ranges::count(to, route.from) > 0) continue;
        to.push_back(route.from);
        for (const auto* each : writers_of(of, route.from))
            add_stateless_inputs(of, *each, route.from, to);
    }
}

std::vector<std::string> origins_of(const pipeline& of, const component& writer,
                                    const std::string& topic) {
    std::vector<std::string> out;
    if (hides_operations(writer)) out.push_back(topic);
    if (std::ranges::any_of(of.components, hides_operations))
        add_stateless_inputs(of, writer, topic, out);
    return out;
}

// As delete.tombstone.handling.mode names it; empty if the step keeps tombstones by default.
std::string delete_mode(const data::transform_step& unwrap) {
    auto mode = option_of(unwrap, "delete.tombstone.handling.mode");
    const auto drops_tombstones = option_of(unwrap, "drop.tombstones");
    if (!mode.empty() || drops_tombstones == "false") return mode;
    mode = option_of(unwrap, "delete.handling.mode");
    return mode.empty() && !drops_tombstones.empty() ? "drop" : mode;
}

// A rewritten delete is a row that the SQL can filter by __deleted, or a change with __op.
bool drops_deletes(const data::transform_step& unwrap, const component& view) {
    const auto mode = delete_mode(unwrap);
    const bool is_marked =
        view.stream.sql.contains("__deleted") || option_of(unwrap, "add.fields").contains("op");
    return mode == "drop" || (mode == "rewrite" && !is_marked);
}

bool lists_table(const component& source, const std::string& table) {
    return std::ranges::any_of(source.settings.all(), [&](const auto& setting) {
        const auto is_table = [&](const std::string& each) {
            return !each.starts_with('!') && each.ends_with('.' + table);
        };
        return setting.name == "tables" && std::ranges::any_of(setting.items, is_table);
    });
}

}  // namespace

std::string pattern_of_source(const component& of) {
    if (of.traits.topic_option.empty()) return pattern_of_template(of.topic);
    constexpr std::string_view placeholder = "{prefix}";
    std::string topic(of.settings.text(of.traits.topic_option));
    const auto prefix = of.settings.text("topic.prefix");
    if (const auto at = topic.find(placeholder); at != topic.npos)
        topic.replace(at, placeholder.size(),
                      prefix.empty() ? plugin::plain_name(of.state_name()) : prefix);
    return pattern_of_template(topic);
}

bool is_table_topic(const pipeline& of, const std::string& topic) {
    return std::ranges::any_of(writers_of(of, topic), [](const component* each) {
        // A template such as "{table}" matches the topics of other programs too.
        return (each->compact || is_capture(*each)) && !pattern_of_source(*each).starts_with('*');
    });
}

std::vector<std::string> capturing_sources(const pipeline& of, const component& view) {
    std::vector<std::string> names;
    for (const auto& topic : view.from) {
        for (const auto* each : writers_of(of, topic)) {
            if (!is_capture(*each) || !each->smt.empty()) continue;
            if (each->delivery == delivery_mode::exactly_once) names.push_back(each->state_name());
        }
    }
    return names;
}

bool writes_captured_rows(const pipeline& of, const component& writer) {
    std::vector<const component*> found = {&writer};
    for (std::size_t next = 0; next < found.size(); ++next) {
        const auto& each = *found[next];
        if (is_capture(each) || (next > 0 && each.writes_captured_rows)) return true;
        if (each.kind != component_kind::transform) continue;
        for (const auto& topic : each.from) {
            for (const auto* upstream : writers_of(of, topic)) {
                if (std::ranges::count(found, upstream) == 0) found.push_back(upstream);
            }
        }
    }
    return false;
}

bool unwraps_rows(const component& source) {
    return is_capture(source) && std::ranges::any_of(source.smt, is_unwrapping);
}

bool hides_operations(const component& source) {
    return unwraps_rows(source) &&
           !option_of(*std::ranges::find_if(source.smt, is_unwrapping), "add.fields")
                .contains("op");
}

bool keeps_tables_apart(const component& source) {
    const auto mixes = [](const data::transform_step& step) {
        if (step.type.ends_with("RegexRouter")) return !keeps_topics_apart(step);
        // A column with JSON may have any fields.
        const bool extracts_column =
            step.type.ends_with("ExtractField$Value") && option_of(step, "field") != "after";
        return is_router(step) || extracts_column;
    };
    return is_capture(source) && !may_merge_tables(source) &&
           std::ranges::none_of(source.smt, mixes);
}

bool extends_keys(const data::transform_step& step) {
    return (step.type.ends_with("ByLogicalTableRouter") ||
            step.type.ends_with("ToLogicalTopicRouter")) &&
           option_of(step, "key.enforce.uniqueness") != "false";
}

bool may_unwrap(const data::transform_step& step) {
    return step.type.ends_with("ExtractNewRecordState") ||
           step.type.ends_with("UnwrapFromEnvelope");
}

bool rewrites_deletes(const data::transform_step& step) {
    return may_unwrap(step) && delete_mode(step) == "rewrite";
}

bool leaves_out_deletes(const data::transform_step& step) {
    return may_unwrap(step) && delete_mode(step) == "drop";
}

bool drops_truncates(const component& source) {
    return is_capture(source) && (source.settings.text("format") == "flat" ||
                                  std::ranges::any_of(source.smt, may_unwrap));
}

bool hides_truncates(const component& source) {
    return !truncate_remedy(source).empty() || drops_truncates(source);
}

std::vector<input_source> input_sources(const pipeline& of, const component& view) {
    std::vector<input_source> out;
    for (const auto& topic : view.from) {
        auto writers = writers_of(of, topic);
        // A step may route records to any topic.
        const bool is_routed = writers.empty();
        for (const auto& each : of.components) {
            if (is_routed && is_capture(each) && !each.smt.empty()) writers.push_back(&each);
        }
        const auto lists_it = [&](const component* each) {
            return pattern_of_source(*each) == topic ||
                   lists_table(*each, topic.substr(topic.rfind('.') + 1));
        };
        // The tables of two databases may have equal keys.
        const bool is_shared = !is_routed && std::ranges::count_if(writers, lists_it) > 1;
        for (const auto* each : writers) {
            const auto unwrap = std::ranges::find_if(each->smt, is_unwrapping);
            const bool is_named = each->kind == component_kind::transform ||
                                  !pattern_of_source(*each).starts_with('*') ||
                                  lists_table(*each, topic);
            const bool is_certain = is_named && !is_routed;
            const bool is_rekeyed =
                is_shared || (is_certain ? rekeys(each) : std::ranges::any_of(writers, rekeys));
            const bool is_unwrapped = unwraps_rows(*each);
            out.push_back(
                {.topic = topic,
                 .source = each->name,
                 .is_certain = is_certain,
                 .is_capture = is_capture(*each),
                 .unwraps = is_unwrapped && !is_rekeyed,
                 .drops_deletes = is_unwrapped && drops_deletes(*unwrap, view),
                 .has_cuts = is_capture(*each) && each->delivery == delivery_mode::exactly_once,
                 .origins = origins_of(of, *each, topic)});
        }
    }
    return out;
}

std::vector<std::string> shared_outputs(const pipeline& of, const component& view) {
    std::vector<std::string> out;
    for (const auto& route : view.routes) {
        const auto writes_it = [&](const component& each) {
            if (each.name == view.name || each.name == view.was) return false;
            if (each.kind == component_kind::source) return each.topic == route.to;
            return std::ranges::count(each.routes, route.to, &data::stream_route::to) > 0;
        };
        if (std::ranges::any_of(of.components, writes_it)) out.push_back(route.to);
    }
    return out;
}

void check_truncates(reading& of) {
    for (const auto& view : of.result.components) {
        if (!view.is_stateful) continue;
        std::set<std::string> reported;
        for (const auto& route : view.routes) {
            if (route.is_log) continue;
            for (const auto* source : writers_of(of.result, route.from)) {
                const auto remedy = truncate_remedy(*source);
                if (remedy.empty() || !reported.insert(source->name).second) continue;
                of.warnings.push_back(view.sql_problem(
                    {route.at, fmt::format("source.{} skips truncates, so the rows of {} would "
                                           "stay in the result after a TRUNCATE; set {} there",
                                           source->name, route.from, remedy)}));
            }
        }
    }
}

std::vector<const component*> writers_of(const pipeline& of, const std::string& topic) {
    std::vector<const component*> named;
    std::vector<const component*> matching;
    for (const auto& each : of.components) {
        const auto pattern = each.kind == component_kind::source ? pattern_of_source(each) : "";
        if (pattern == topic || std::ranges::count(each.routes, topic, &data::stream_route::to) > 0)
            named.push_back(&each);
        if (patterns_meet(pattern, topic)) matching.push_back(&each);
    }
    return named.empty() ? matching : named;
}

}  // namespace weir::connect::pipeline
