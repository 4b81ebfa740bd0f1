#include "connect/pipeline/sink_steps.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/crc32c.hpp"
#include "connect/pipeline/view_check.hpp"

namespace weir::connect::pipeline {
namespace {

bool is_router(const data::transform_step& step) {
    return step.type.ends_with("Router") || step.type.contains("ExtractTopic") ||
           !kafka::value_of(step.options, "route.by.field").empty();
}

bool only_renames(const data::transform_step& step) {
    return std::ranges::all_of(step.options, [](const auto& each) {
        return each.first == "renames" || each.second.empty();
    });
}

bool tests_topic(const data::transform_step& step, std::string_view topic) {
    return !topic.empty() && step.predicate.ends_with("TopicNameMatches");
}

bool excludes_topic(const data::transform_step& step, std::string_view topic) {
    if (!tests_topic(step, topic)) return false;
    const auto pattern = base::regex::compile(kafka::value_of(step.predicate_options, "pattern"));
    return pattern && pattern->matches_whole(topic) == step.negate;
}

// Without a topic predicate, so that another topic in it changes nothing for this one.
std::string options_text(const data::transform_step& step, std::string_view topic) {
    std::string text;
    auto options = step.options;
    if (!tests_topic(step, topic)) {
        if (step.negate) text += "|negate";
        options.insert(options.end(), step.predicate_options.begin(), step.predicate_options.end());
    }
    std::ranges::sort(options);
    for (const auto& [name, value] : options)
        text += fmt::format("|{}={}", name, value);
    return text;
}

}  // namespace

sink_filters filters_of(const component& sink, std::string_view topic) {
    sink_filters out;
    std::string text = sink.settings.text("insert.mode") == "update" ? "update" : "";
    for (const auto& step : sink.smt) {
        if (excludes_topic(step, topic)) continue;
        const auto type = step.type.substr(step.type.rfind('.') + 1);
        const bool hides = type.starts_with("MaskField") ||
                           (type.starts_with("ReplaceField") && !only_renames(step));
        out.hides_values |= hides;
        if (leaves_out_deletes(step)) text += "|deletes";
        if (hides || type.starts_with("Filter")) text += "|" + type + options_text(step, topic);
        if (is_router(step)) topic = {};
    }
    if (!text.empty()) out.checksum = base::crc32c(base::as_bytes(text)) | 1U;
    return out;
}

bool names_table_by_topic(const component& sink, bool is_event) {
    const auto is_fixed = [](const data::transform_step& step) {
        if (!step.predicate.empty() && !step.predicate.ends_with("TopicNameMatches")) return false;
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
