#include "connect/pipeline/sink_steps.hpp"

#include <algorithm>

#include "base/crc32c.hpp"
#include "base/text/lists.hpp"
#include "connect/pipeline/step_facts.hpp"
#include "connect/pipeline/view_check.hpp"

namespace weir::connect::pipeline {
namespace {

bool excludes_topic(const data::transform_step& step, std::string_view topic) {
    if (topic.empty() || !tests_topic(step)) return false;
    const auto pattern = base::regex::compile(kafka::value_of(step.predicate_options, "pattern"));
    return pattern && pattern->matches_whole(topic) == step.negate;
}

}  // namespace

sink_filters filters_of(const component& sink, std::string_view topic) {
    sink_filters out;
    std::string text = sink.settings.text("insert.mode") == "update" ? "update" : "";
    const auto* fields = sink.settings.find("primary.key.fields");
    if (fields != nullptr && sink.settings.text("primary.key.mode") == "record_value")
        out.key_fields = fields->items;
    std::ranges::sort(out.key_fields);
    text += base::join(out.key_fields, ",");
    for (const auto& step : sink.smt) {
        if (excludes_topic(step, topic)) continue;
        out.hides_values |= hides_values(step);
        if (leaves_out_deletes(step)) text += "|deletes";
        // Another topic in the predicate changes nothing for this one.
        const bool includes_predicate = topic.empty() || !tests_topic(step);
        if (hides_values(step) || is_filter(step))
            text += "|" + step_text(step, includes_predicate);
        if (is_router(step)) topic = {};
    }
    if (!text.empty()) out.checksum = base::crc32c(base::as_bytes(text)) | 1U;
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
