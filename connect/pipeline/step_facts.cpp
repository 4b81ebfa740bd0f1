#include "connect/pipeline/step_facts.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/java_regex.hpp"
#include "base/text/lists.hpp"
#include "connect/kafka/client.hpp"
#include "connect/pipeline/view_check.hpp"

namespace weir::connect::pipeline {
namespace {

std::vector<std::string_view> fields_in(const data::transform_step& step,
                                        std::initializer_list<const char*> options) {
    std::vector<std::string_view> out;
    if (!hides_values(step)) return out;
    for (const auto* option : options) {
        for (const auto item : base::split(kafka::value_of(step.options, option), ',')) {
            if (!base::trim(item).empty()) out.push_back(base::trim(item));
        }
    }
    return out;
}

}  // namespace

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

bool changes_values(const data::transform_step& step) {
    const auto type = short_type(step.type);
    const auto option = [&](std::string_view name) { return kafka::value_of(step.options, name); };
    if (type == "Cast$Value") {
        const auto is_lossy = [](auto each) { return !base::trim(each).ends_with("string"); };
        return std::ranges::any_of(base::split(option("spec"), ','), is_lossy);
    }
    if (type == "InsertField$Value") return !option("static.field").empty();
    if (type == "HeaderFrom$Value") return base::lower(option("operation")) != "copy";
    if (type == "ExtractField$Value") return option("field") != "after";
    if (type == "SetSchemaMetadata$Value" || is_filter(step) || is_router(step)) return false;
    return hides_values(step) || type.ends_with("$Value") || type == "TimezoneConverter";
}

bool is_filter(const data::transform_step& step) {
    return short_type(step.type).starts_with("Filter");
}

bool needs_tombstones(const data::transform_step& step) {
    const auto option = [&](std::string_view name) {
        return base::lower(kafka::value_of(step.options, name));
    };
    if (!may_unwrap(step) || !option("delete.tombstone.handling.mode").empty()) return false;
    const auto mode = option("delete.handling.mode");
    return option("drop.tombstones") == "false" && (mode.empty() || mode == "drop");
}

bool tests_topic(const data::transform_step& step) {
    return step.predicate.ends_with("TopicNameMatches");
}

std::optional<std::string> routed_name(std::span<const data::transform_step> steps,
                                       std::string topic) {
    for (const auto& step : steps) {
        if (!is_router(step)) continue;
        const bool is_logical = step.type.contains("Logical");
        const auto option = [&](const std::string& name) {
            return kafka::value_of(step.options, is_logical ? "topic." + name : name);
        };
        const bool is_known = is_logical || step.type.ends_with("RegexRouter");
        const auto regex = base::java_regex::of_pattern(option("regex"));
        if (!is_known || !step.predicate.empty() || !regex) return {};
        if (!regex->matches(topic)) continue;
        std::string renamed;
        regex->replace_first(topic, option("replacement"), renamed);
        topic = std::move(renamed);
    }
    return topic;
}

std::vector<std::string_view> hidden_fields(const data::transform_step& step) {
    return fields_in(step, {"fields", "exclude", "blacklist"});
}

std::vector<std::string_view> kept_fields(const data::transform_step& step) {
    return fields_in(step, {"include", "whitelist"});
}

std::span<const std::string> list_of(const component& of, std::string_view option) {
    const auto* found = of.settings.find(option);
    return found != nullptr ? std::span(found->items) : std::span<const std::string>();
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
