#include "connect/pipeline/step_facts.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "connect/kafka/client.hpp"

namespace weir::connect::pipeline {

std::string_view short_type(std::string_view type) {
    return type.substr(type.rfind('.') + 1);
}

bool is_router(const data::transform_step& step) {
    return step.type.ends_with("Router") || routes_by_content(step);
}

bool routes_by_content(const data::transform_step& step) {
    if (step.type.ends_with("Router")) return false;
    return step.type.contains("ExtractTopic") ||
           !kafka::value_of(step.options, "route.by.field").empty();
}

bool hides_values(const data::transform_step& step) {
    const auto type = short_type(step.type);
    return type.starts_with("MaskField") || type.starts_with("ReplaceField");
}

bool is_filter(const data::transform_step& step) {
    return short_type(step.type).starts_with("Filter");
}

bool tests_topic(const data::transform_step& step) {
    return step.predicate.ends_with("TopicNameMatches");
}

std::string step_text(const data::transform_step& step, bool includes_predicate) {
    auto text = fmt::format("{}|", short_type(step.type));
    const auto add = [&](auto options) {
        std::ranges::sort(options);
        for (const auto& [name, value] : options) {
            if (!name.starts_with("route.")) text += fmt::format("{}={}\n", name, value);
        }
    };
    add(step.options);
    if (!includes_predicate) return text;
    if (!step.predicate.empty())
        text += fmt::format("{}|{}|", short_type(step.predicate), step.negate);
    add(step.predicate_options);
    return text;
}

}  // namespace weir::connect::pipeline
