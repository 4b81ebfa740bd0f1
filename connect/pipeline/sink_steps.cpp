#include "connect/pipeline/sink_steps.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/crc32c.hpp"
#include "base/text/ascii.hpp"
#include "base/text/java_regex.hpp"
#include "base/text/lists.hpp"
#include "connect/pipeline/step_facts.hpp"
#include "connect/pipeline/view_check.hpp"

namespace weir::connect::pipeline {
namespace {

// False if the topic is empty, which stands for an unknown one.
bool excludes_topic(const data::transform_step& step, std::string_view topic) {
    if (topic.empty() || !tests_topic(step)) return false;
    const auto pattern =
        base::java_regex::of_pattern(kafka::value_of(step.predicate_options, "pattern"));
    return pattern && pattern->matches(topic) == step.negate;
}

// The items of a field list that may apply to this input.
std::vector<std::string> fields_in(const component& sink, const char* option,
                                   const std::string& topic) {
    std::vector<std::string> out;
    const auto routed = routed_name(sink.smt, topic);
    for (const auto& each : list_of(sink, option)) {
        const auto colon = each.find(':');
        if (colon == each.npos || !routed || each.substr(0, colon) == *routed)
            out.push_back(each.substr(colon + 1));
    }
    return out;
}

// What the sink leaves out of the topic's records: "the field ...", or a step with its options.
std::set<std::string> omissions_in(const component& sink, const std::string& topic) {
    std::set<std::string> out;
    const auto add_field = [&](std::string_view name) {
        out.insert(fmt::format("the field \"{}\"", name));
    };
    for (std::size_t index = 0; index < sink.smt.size(); ++index) {
        const auto& step = sink.smt[index];
        if (skips_input(sink, index, topic)) continue;
        std::ranges::for_each(hidden_fields(step), add_field);
        if (is_filter(step) || !kept_fields(step).empty())
            out.insert(fmt::format("what {} drops", short_type(step.type)));
    }
    std::ranges::for_each(fields_in(sink, "field.exclude.list", topic), add_field);
    return out;
}

// Empty if the step makes no field of that column.
std::string name_of_copy(const data::transform_step& step, const event_copy& of) {
    const auto option = [&](std::string_view name, std::string_view initial) {
        const auto is_it = [&](const auto& each) { return each.first == name; };
        return std::ranges::any_of(step.options, is_it) ? kafka::value_of(step.options, name)
                                                        : initial;
    };
    if (step.type.ends_with("Flatten$Value"))
        return fmt::format("{}{}{}", of.side, option("delimiter", "."), of.column);
    for (const auto item : base::split(option("add.fields", ""), ',')) {
        const auto colon = item.find(':');
        if (base::trim(item.substr(0, colon)) != fmt::format("{}.{}", of.side, of.column)) continue;
        const auto prefix = option("add.fields.prefix", "__");
        return colon == item.npos ? fmt::format("{}{}_{}", prefix, of.side, of.column)
                                  : fmt::format("{}{}", prefix, base::trim(item.substr(colon + 1)));
    }
    return {};
}

}  // namespace

bool skips_input(const component& of, std::size_t index, const std::string& topic) {
    const auto& step = of.smt[index];
    return tests_topic(step) &&
           excludes_topic(step, routed_name(std::span(of.smt).first(index), topic).value_or(""));
}

sink_filters filters_of(const component& sink, std::string_view topic) {
    sink_filters out;
    std::string text = sink.settings.text("insert.mode") == "update" ? "update" : "";
    const auto fields = list_of(sink, "primary.key.fields");
    if (sink.settings.text("primary.key.mode") == "record_value")
        out.key_fields.assign(fields.begin(), fields.end());
    std::ranges::sort(out.key_fields);
    text += base::join(out.key_fields, ",");
    for (const auto& step : sink.smt) {
        if (excludes_topic(step, topic)) continue;
        out.changes_values |= changes_values(step);
        out.changes_values |= rewrites_deletes(step);
        if (may_unwrap(step)) text += "|truncates";
        if (leaves_out_deletes(step)) text += "|deletes";
        if (rewrites_deletes(step)) text += "|rewrites";
        // Another topic in the predicate changes nothing for this one.
        const bool includes_predicate = topic.empty() || !tests_topic(step);
        if (changes_values(step) || is_filter(step))
            text += "|" + step_text(step, includes_predicate);
        if (is_router(step)) topic = {};
    }
    if (!text.empty()) out.checksum = base::crc32c(base::as_bytes(text)) | 1U;
    return out;
}

std::uint32_t decoding_checksum(const component& sink, std::string_view topic) {
    std::string text;
    for (const auto* each : {&sink.key_converter, &sink.value_converter})
        text += fmt::format("{}|{}|", each->name, each->decimal_format);
    for (const auto* each : {"insert.mode", "primary.key.mode"})
        text += fmt::format("{}|", sink.settings.text(each));
    text += base::join(list_of(sink, "primary.key.fields"), ",");
    for (const auto& each : sink.smt) {
        if (excludes_topic(each, topic)) continue;
        text += step_text(each, topic.empty() || !tests_topic(each));
        if (is_router(each)) topic = {};
    }
    return base::crc32c(base::as_bytes(text)) | 1U;
}

bool applies_deletes(const component& sink) {
    const auto* deletes = sink.settings.find("delete.enabled");
    return deletes == nullptr || deletes->integer != 0;
}

bool deletes_by_key(const component& sink) {
    if (!sink.traits.keeps_rows || !applies_deletes(sink)) return false;
    const auto keys = sink.settings.text("primary.key.mode");
    const auto inserts = sink.settings.text("insert.mode");
    if (inserts == "insert" || keys == "none" || keys == "kafka") return false;
    return !keys.empty() || !inserts.empty();
}

bool has_field_masks(const component& sink) {
    return sink.kind == component_kind::sink && (std::ranges::any_of(sink.smt, hides_values) ||
                                                 !list_of(sink, "field.exclude.list").empty() ||
                                                 !list_of(sink, "field.include.list").empty());
}

bool writes_input_key(const component& sink, bool is_of_view) {
    return list_of(sink, "primary.key.fields").empty() && writes_key_members(sink, is_of_view);
}

bool writes_key_members(const component& sink, bool is_of_view) {
    const auto sets_key = [](const auto& step) { return step.type.ends_with("ValueToKey"); };
    if (!sink.traits.keeps_rows || std::ranges::any_of(sink.smt, sets_key)) return false;
    const auto keys = sink.settings.text("primary.key.mode");
    if (keys == "record_key") return true;
    if (keys == "none" || keys == "kafka" || keys == "record_value") return false;
    const auto inserts = sink.settings.text("insert.mode");
    return is_of_view || inserts == "upsert" || inserts == "update";
}

bool hides_key_field(const component& sink, std::string_view name) {
    return std::ranges::any_of(sink.smt, [&](const data::transform_step& step) {
        if (!step.type.ends_with("$Key")) return false;
        const auto kept = kept_fields(step);
        return std::ranges::count(hidden_fields(step), name) > 0 ||
               (!kept.empty() && std::ranges::count(kept, name) == 0);
    });
}

std::optional<std::string> find_lost_omission(const component& sink, const topic_change& topics) {
    const auto kept = omissions_in(sink, topics.now);
    for (const auto& each : omissions_in(sink, topics.former)) {
        if (!kept.contains(each)) return each;
    }
    return std::nullopt;
}

std::vector<std::string> hidden_inputs(const component& sink, std::string_view topic) {
    std::vector<std::string> out;
    std::map<std::string_view, std::string_view> input_names;  // by the name after the steps so far
    if (!list_of(sink, "field.include.list").empty()) return out;
    for (std::size_t index = 0; index < sink.smt.size(); ++index) {
        const auto& step = sink.smt[index];
        if (step.type.ends_with("$Key") || skips_input(sink, index, std::string(topic))) continue;
        if (!kept_fields(step).empty()) return {};
        for (auto name : hidden_fields(step)) {
            if (input_names.contains(name)) out.emplace_back(input_names[name]);
            out.emplace_back(name);
            // After Flatten, the column of an event has this prefix.
            if (name.starts_with("after.") || name.starts_with("after_"))
                out.emplace_back(name.substr(std::string_view("after.").size()));
        }
        for (const auto pair : base::split(kafka::value_of(step.options, "renames"), ',')) {
            const auto colon = pair.find(':');
            input_names[base::trim(pair.substr(colon + 1))] = base::trim(pair.substr(0, colon));
        }
    }
    std::ranges::copy(fields_in(sink, "field.exclude.list", std::string(topic)),
                      std::back_inserter(out));
    std::ranges::sort(out);
    out.erase(std::ranges::unique(out).begin(), out.end());
    return out;
}

std::vector<std::string> listed_inputs(const component& sink, std::string_view topic) {
    auto out = fields_in(sink, "field.include.list", std::string(topic));
    for (std::size_t index = 0; index < sink.smt.size(); ++index) {
        const auto& step = sink.smt[index];
        if (step.type.ends_with("$Key") || skips_input(sink, index, std::string(topic))) continue;
        for (const auto name : kept_fields(step))
            out.emplace_back(name);
    }
    return out;
}

std::map<std::string, std::string, std::less<>> renamed_fields(const component& sink) {
    std::map<std::string, std::string, std::less<>> out;
    for (const auto& step : sink.smt) {
        if (step.type.ends_with("$Key")) continue;
        const auto earlier = out;
        for (const auto pair : base::split(kafka::value_of(step.options, "renames"), ',')) {
            const auto colon = pair.find(':');
            if (colon == std::string_view::npos) continue;
            const auto from = base::trim(pair.substr(0, colon));
            const auto first = earlier.find(from);
            out[std::string(base::trim(pair.substr(colon + 1)))] =
                first == earlier.end() ? from : first->second;
        }
    }
    return out;
}

std::vector<event_copy> unhidden_copies(const component& sink, std::string_view topic) {
    const auto opens_event = [&](const data::transform_step& step) {
        const auto type = short_type(step.type);
        return !excludes_topic(step, topic) &&
               (may_unwrap(step) || type == "ExtractField$Value" || type == "Flatten$Value");
    };
    const auto step = std::ranges::find_if(sink.smt, opens_event);
    if (step == sink.smt.end()) return {};
    const auto hidden = hidden_inputs(sink, topic);
    const auto is_hidden = [&](std::string_view name) {
        return std::ranges::count(hidden, name) > 0;
    };
    std::vector<event_copy> out;
    for (const auto* side : {"after", "before"}) {
        if (is_hidden(side)) continue;
        for (const auto& column : hidden) {
            auto name = name_of_copy(*step, {side, column, {}});
            if (!name.empty() && !is_hidden(name)) out.push_back({side, column, std::move(name)});
        }
    }
    return out;
}

bool names_table_by_topic(const component& sink, bool is_event) {
    const auto is_fixed = [](const data::transform_step& step) {
        if (!step.predicate.empty() && !tests_topic(step)) return false;
        return step.type.ends_with("RegexRouter") || step.type.contains("Logical");
    };
    if (!std::ranges::all_of(routers_of(sink), is_fixed)) return false;
    auto table = sink.settings.text("table");
    if (table.empty()) table = sink.settings.text("collection.name.format");
    return table.contains("topic}") || (!is_event && (table.empty() || table.contains("table}")));
}

std::vector<data::transform_step> routers_of(const component& sink) {
    std::vector<data::transform_step> out;
    std::ranges::copy_if(sink.smt, std::back_inserter(out), is_router);
    return out;
}

}  // namespace weir::connect::pipeline
