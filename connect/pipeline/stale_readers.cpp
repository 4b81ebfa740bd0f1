#include "connect/pipeline/stale_readers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/text/ascii.hpp"
#include "base/text/glob.hpp"
#include "base/text/lists.hpp"
#include "connect/pipeline/step_facts.hpp"
#include "connect/pipeline/topic_pattern.hpp"
#include "connect/pipeline/view_check.hpp"

namespace weir::connect::pipeline {
namespace {

// The topics to which a step may move records; empty if it moves none.
std::string routed_pattern(const data::transform_step& step) {
    if (step.type.ends_with("RegexRouter")) {
        const auto replacement = kafka::value_of(step.options, "replacement");
        const auto group = replacement.find_first_of("$\\");
        return std::string(replacement.substr(0, group)) + (group == replacement.npos ? "" : "*");
    }
    return is_router(step) ? "*" : "";
}

// Whether Debezium's lists KIND.include.list and KIND.exclude.list leave the name out. An
// expression that does not compile, because it contained a comma, leaves out nothing.
bool lists_exclude(const component& source, const std::string& kind, std::string_view name) {
    const auto matches = [&](std::span<const std::string> lists, bool if_invalid) {
        return std::ranges::any_of(lists, [&](const std::string& list) {
            return std::ranges::any_of(base::split(list, ','), [&](std::string_view each) {
                const auto made = base::regex::compile(base::trim(each), {.ignores_case = true});
                return made ? made->matches_whole(name) : if_invalid;
            });
        });
    };
    const auto included = list_of(source, kind + ".include.list");
    return (!included.empty() && !matches(included, true)) ||
           matches(list_of(source, kind + ".exclude.list"), false);
}

// For a template such as "shop.{table}", whose topics do not show the schema.
bool lists_only_other_tables(const component& source, std::string_view topic) {
    const auto topics = pattern_of_source(source);
    const auto prefix_size = topics.size() - 1;
    if (topics.find('*') != prefix_size) return false;
    const auto table = base::lower(topic.substr(prefix_size));
    bool has_inclusions = false;
    for (const auto& each : list_of(source, "tables")) {
        if (each.starts_with('!')) continue;
        has_inclusions = true;
        const auto pattern = base::lower(each.substr(each.rfind('.') + 1));
        if (base::glob_matches(pattern, table)) return false;
    }
    return has_inclusions;
}

// Only for a topic that matches the source's template, if that ends with the table.
bool excludes_table(const component& source, const std::string& topic) {
    const auto layout = source.settings.text("topic");
    if (has_wildcard(topic)) return false;
    const bool has_schemas = source.traits.has_schemas;
    const std::string container = has_schemas ? "schema" : "database";
    if (!layout.ends_with(".{" + container + "}.{table}"))
        return layout.ends_with("{table}") && lists_only_other_tables(source, topic);
    const auto table = base::lower(topic.substr(topic.rfind('.', topic.rfind('.') - 1) + 1));
    if (lists_exclude(source, "table", table) ||
        lists_exclude(source, container, table.substr(0, table.find('.'))))
        return true;
    bool has_inclusions = false;
    bool is_included = false;
    for (const auto& each : list_of(source, "tables")) {
        const bool is_exclusion = each.starts_with('!');
        auto pattern = base::lower(each.substr(is_exclusion ? 1 : 0));
        if (!pattern.contains('.') && pattern != "*") {
            // Without schemas, only the connector knows which database such a pattern means.
            if (!has_schemas && is_exclusion) continue;
            pattern.insert(0, has_schemas ? "public." : "*.");
        }
        const bool matches = base::glob_matches(pattern, table);
        if (is_exclusion && matches) return true;
        has_inclusions |= !is_exclusion;
        is_included |= matches;
    }
    return has_inclusions && !is_included;
}

// Without `counts_any`, a source's pattern that begins with a wildcard is ignored.
bool may_write(const component& writer, const std::string& topic, bool counts_any) {
    const auto patterns = output_patterns(writer);
    const auto meets = [&](const std::string& each) {
        const bool is_any = writer.kind == component_kind::source && each.starts_with('*');
        return (counts_any || !is_any) && patterns_meet(each, topic);
    };
    if (std::ranges::none_of(patterns, meets)) return false;
    return patterns.size() > 1 || !excludes_table(writer, topic);
}

bool keeps_rows(const component& reader) {
    return reader.is_stateful || reader.traits.keeps_rows;
}

// True if no component names this topic as its output, so `AS _topic` may write it.
bool may_be_computed(const component_list& all, const std::string& input) {
    const auto names_it = [&](const std::string& output) {
        return !output.starts_with('*') && patterns_meet(output, input);
    };
    return std::ranges::none_of(all, [&](const component* each) {
        return std::ranges::any_of(output_patterns(*each), names_it);
    });
}

struct next_reader {
    const component* reader;
    const std::string* input;
};

// The components that read the results of this statement.
std::vector<next_reader> readers_of(const component_list& all, const data::stream_route& route) {
    std::vector<next_reader> out;
    for (const auto* next : all) {
        for (const auto& each : next->from) {
            if (route.to.empty() ? may_be_computed(all, each) : reads(*next, each, route.to))
                out.push_back({next, &each});
        }
    }
    return out;
}

// The first view or copy that the records of this input reach; null if there is none.
const component* find_keeper(const component_list& all, const component& reader,
                             const std::string& input, std::set<std::string>& seen) {
    if (keeps_rows(reader)) return &reader;
    for (const auto& route : reader.routes) {
        if (route.from != input || !seen.insert(route.to).second) continue;
        for (const auto& [next, each] : readers_of(all, route)) {
            if (const auto* found = find_keeper(all, *next, *each, seen)) return found;
        }
    }
    return nullptr;
}

// What has happened to the change events of a table on their way to a reader.
struct event_path {
    bool lacks_definitions = false;
    bool may_be_stream = false;

    event_path after_steps(const component& of) const {
        const bool unwraps = std::ranges::any_of(of.smt, may_unwrap);
        return {lacks_definitions || unwraps || std::ranges::any_of(of.smt, extends_keys),
                may_be_stream || unwraps};
    }
};

// A sink that appends does not count, nor a view over a stream: a back-fill would duplicate rows.
bool reaches_copy_without_definitions(const component_list& all, const next_reader& at,
                                      event_path path, std::set<std::string>& seen) {
    const auto& reader = *at.reader;
    path = path.after_steps(reader);
    if (reader.kind == component_kind::sink) {
        const auto inserts = reader.settings.text("insert.mode");
        const auto keys = reader.settings.text("primary.key.mode");
        if (inserts == "insert" || keys == "none" || keys == "kafka") return false;
        // Only events and the rows of tables have a key by default.
        const bool has_key = !path.may_be_stream || !inserts.empty() || !keys.empty();
        return keeps_rows(reader) && has_key && path.lacks_definitions;
    }
    return std::ranges::any_of(reader.routes, [&](const data::stream_route& route) {
        if (route.from != *at.input) return false;
        const event_path next = {true, path.may_be_stream || route.is_log};
        if (reader.is_stateful) return path.lacks_definitions && !next.may_be_stream;
        return seen.insert(route.to).second &&
               std::ranges::any_of(readers_of(all, route), [&](const next_reader& each) {
                   return reaches_copy_without_definitions(all, each, next, seen);
               });
    });
}

// An abandoned topic of this input that nothing writes; empty if there is none.
std::string unwritten_topic(const component_list& all, const component& reader,
                            const std::string& input, const abandoned_topics& topics) {
    const auto is_read = [&](const std::string& topic) { return reads(reader, input, topic); };
    if (std::ranges::any_of(topics.written, is_read)) return {};
    for (const auto& each : topics.names) {
        if (!is_read(each)) continue;
        const auto& topic = has_wildcard(each) ? input : each;
        const auto writes_it = [&](const component* other) {
            return other != topics.writer && may_write(*other, topic, !topics.are_results);
        };
        if (std::ranges::none_of(all, writes_it)) return topic;
    }
    return {};
}

// Whether the SQL has a column `AS _value`, which becomes the whole value of a result.
bool selects_value(const std::string& sql) {
    static const auto alias =
        base::regex::compile(R"((?s).*\bas\s+"?_value\b.*)", {.ignores_case = true});
    return alias->matches_whole(sql);
}

// Null if none or several may write the topic. Captures of unwrapped rows count as one if they name
// their topics after the tables, because such rows do not show their origin.
const component* only_writer(const component_list& all, const std::string& topic) {
    const auto writers = writers_of(all, topic);
    const auto is_alike = [](const component* each) {
        return keeps_tables_apart(*each) && unwraps_rows(*each);
    };
    if (writers.size() > 1 && !std::ranges::all_of(writers, is_alike)) return nullptr;
    return writers.empty() ? nullptr : writers.front();
}

bool has_unwrapped_rows(const component_list& all, std::string topic) {
    // Stateless SQL may read its own output.
    for (std::size_t depth = 0; depth < all.size(); ++depth) {
        const auto writers = writers_of(all, topic);
        if (writers.empty()) return false;
        const auto* writer = writers.front();
        if (writers.size() > 1 || writer->routes.empty())
            return std::ranges::all_of(writers,
                                       [](const auto* each) { return hides_operations(*each); });
        if (writer->is_stateful) return false;
        const auto route = std::ranges::find(writer->routes, topic, &data::stream_route::to);
        if (route == writer->routes.end() || route->is_log) return false;
        topic = route->from;
    }
    return false;
}

}  // namespace

bool reads(const component& reader, const std::string& input, const std::string& topic) {
    if (has_wildcard(topic)) return patterns_meet(input, topic);
    return base::glob_matches(input, topic) &&
           (reader.from_regex.empty() || reader.from_matcher.matches_whole(topic));
}

bool selects_all(const component& transform) {
    static const auto star =
        base::regex::compile(R"((?s).*(select|all|[,.])\s*\*.*)", {.ignores_case = true});
    return star->matches_whole(transform.stream.sql);
}

topic_shape shape_of(const component_list& all, const std::string& topic) {
    using enum topic_shape;
    auto input = topic;
    // Stateless SQL may read its own output.
    for (std::size_t depth = 0; depth < all.size() && !has_wildcard(input); ++depth) {
        const auto* writer = only_writer(all, input);
        if (writer == nullptr) return unknown;
        if (writer->routes.empty()) return keeps_tables_apart(*writer) ? one_table : unknown;
        if (selects_value(writer->stream.sql)) return unknown;
        if (writer->is_stateful) return input == writer->late_topic ? unknown : one_table;
        const auto& routes = writer->routes;
        if (std::ranges::count(routes, input, &data::stream_route::to) != 1) return unknown;
        // With SELECT *, the results have the fields of the input.
        if (!selects_all(*writer)) return one_table;
        input = std::ranges::find(routes, input, &data::stream_route::to)->from;
    }
    return unknown;
}

std::vector<std::string> output_patterns(const component& writer) {
    std::vector<std::string> out;
    if (writer.kind == component_kind::source) {
        const auto own = pattern_of_source(writer);
        out.push_back(own.empty() ? "*" : own);
        for (const auto& each : writer.smt)
            out.push_back(routed_pattern(each));
    }
    for (const auto& route : writer.routes)
        out.push_back(route.to.empty() ? "*" : route.to);
    out.push_back(writer.late_topic);
    std::erase(out, "");
    return out;
}

bool may_write(const component& writer, const std::string& topic) {
    return may_write(writer, topic, true);
}

component_list writers_of(const component_list& all, const std::string& topic) {
    component_list out;
    std::ranges::copy_if(all, std::back_inserter(out),
                         [&](const component* each) { return may_write(*each, topic, true); });
    const auto names_it = [&](const component* each) {
        const auto is_named = [&](const auto& route) { return patterns_meet(route.to, topic); };
        if (each->routes.empty()) return may_write(*each, topic, false);
        return each->late_topic == topic || std::ranges::any_of(each->routes, is_named);
    };
    if (std::ranges::any_of(out, names_it)) std::erase_if(out, std::not_fn(names_it));
    return out;
}

topic_users users_of(const component_list& all, const component& source, const std::string& topic) {
    topic_users out;
    std::set<std::string> seen;
    std::set<std::string> passed;
    for (const auto* each : all) {
        const bool is_alike = each->type == source.type ||
                              (each->traits.captures_database && source.traits.captures_database);
        if (each != &source && each->kind == source.kind && is_alike && may_write(*each, topic))
            out.sources.push_back(
                {each->name, each->state_name(), each->settings.text("format") == "exact"});
        out.has_stateful_writer |= each->is_stateful && may_write(*each, topic);
        for (const auto& input : each->from) {
            if (!reads(*each, input, topic)) continue;
            out.loses_definitions |= reaches_copy_without_definitions(
                all, {each, &input}, event_path().after_steps(source), passed);
            out.has_view |= each->is_stateful && !event_path().after_steps(source).may_be_stream &&
                            std::ranges::any_of(each->routes, [&](const auto& route) {
                                return route.from == input && !route.is_log;
                            });
            const auto* keeper = find_keeper(all, *each, input, seen);
            if (keeper == nullptr) continue;
            (each->kind == component_kind::transform ? out.view : out.copy) =
                fmt::format("{}.{}", table_of(keeper->kind), keeper->name);
            if (each->kind != component_kind::sink || each->traits.keeps_tables ||
                each->settings.text("primary.key.mode") == "kafka")
                continue;
            out.blind_copy = out.copy;
            if (const auto table = each->settings.text("table");
                !table.empty() && !(table.contains("{schema}") && table.contains("{table}")))
                out.single_copy = out.copy;
        }
    }
    if (const auto* writer = only_writer(all, topic))
        out.has_captured_events = writer->traits.captures_database && !unwraps_rows(*writer);
    out.has_unwrapped_rows = has_unwrapped_rows(all, topic);
    return out;
}

bool feeds_a_table(const component_list& all, const component& transform) {
    std::set<std::string> seen;
    return std::ranges::any_of(transform.from, [&](const std::string& input) {
        return find_keeper(all, transform, input, seen) != nullptr;
    });
}

component_list transforms_after(const component_list& all, const component& writer) {
    component_list out = {&writer};
    for (std::size_t index = 0; index < out.size(); ++index) {
        const auto is_written = [&](const auto& input) { return may_write(*out[index], input); };
        for (const auto* each : all) {
            if (!each->routes.empty() && std::ranges::any_of(each->from, is_written) &&
                std::ranges::count(out, each) == 0)
                out.push_back(each);
        }
    }
    out.erase(out.begin());
    return out;
}

std::vector<std::string> stale_readers(const component_list& all, const abandoned_topics& topics) {
    std::vector<std::string> out;
    for (const auto* reader : all) {
        for (const auto& input : reader->from) {
            const auto topic = unwritten_topic(all, *reader, input, topics);
            std::set<std::string> seen;
            const auto* keeper = topic.empty() ? nullptr : find_keeper(all, *reader, input, seen);
            if (keeper == nullptr) continue;
            out.push_back(
                fmt::format("{}.{} reads the topic {}{}", table_of(keeper->kind), keeper->name,
                            topic, keeper == reader ? "" : " through transform." + reader->name));
            break;
        }
    }
    return out;
}

std::vector<std::string> stale_readers(const component_list& all, const component& former) {
    // Other programs may write the topics that "*" matches.
    if (std::ranges::count(output_patterns(former), "*") > 0) return {};
    std::vector<std::string> inputs;
    for (const auto* reader : all) {
        for (const auto& each : reader->from) {
            if (may_write(former, each)) inputs.push_back(each);
        }
    }
    return stale_readers(all, {.names = inputs, .are_results = !former.routes.empty()});
}

}  // namespace weir::connect::pipeline
