#include "connect/pipeline/mask_reach.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/crc32c.hpp"
#include "base/text/java_regex.hpp"
#include "connect/kafka/client.hpp"
#include "connect/pipeline/step_facts.hpp"
#include "connect/pipeline/topic_pattern.hpp"
#include "connect/pipeline/view_check.hpp"

namespace weir::connect::pipeline {
namespace {

// Something that leaves out data only in certain topics.
struct topic_mask {
    std::string identity;
    std::string subject;                // for the message
    std::vector<std::string> patterns;  // of those topics
    bool is_filter = false;
    bool follows_router = false;
    bool is_diverted = false;  // a router renames its topic first
};

std::vector<std::string> topics_of(const component& of) {
    if (of.kind != component_kind::source) return of.from;
    const auto pattern = pattern_of_source(of);
    return {pattern.empty() ? "*" : pattern};
}

std::string prefix_of(const std::string& pattern) {
    return pattern.substr(0, pattern.find_first_of(".?"));
}

// Only RegexRouter is known here. Nothing if another step may rename the topic.
std::optional<std::string> routed_name(std::span<const data::transform_step> steps,
                                       std::string topic) {
    for (const auto& step : steps) {
        if (!is_router(step)) continue;
        const auto regex = base::java_regex::of_pattern(kafka::value_of(step.options, "regex"));
        if (!step.type.ends_with("RegexRouter") || !step.predicate.empty() || !regex) return {};
        if (!regex->matches(topic)) continue;
        std::string renamed;
        regex->replace_first(topic, kafka::value_of(step.options, "replacement"), renamed);
        topic = std::move(renamed);
    }
    return topic;
}

// Tries the topic names that the definition spells out, in `from` or in the predicate.
bool is_diverted(const component& of, std::size_t index, const std::vector<std::string>& patterns) {
    const auto predicate =
        base::java_regex::of_pattern(kafka::value_of(of.smt[index].predicate_options, "pattern"));
    const auto topics = topics_of(of);
    auto names = topics;
    for (auto each : patterns) {
        std::ranges::replace(each, '?', '.');
        const auto has_it = [&](const auto& topic) { return patterns_meet(topic, each); };
        if (std::ranges::any_of(topics, has_it)) names.push_back(std::move(each));
    }
    return predicate && std::ranges::any_of(names, [&](const std::string& name) {
               if (has_wildcard(name) || !predicate->matches(name)) return false;
               const auto routed = routed_name(std::span(of.smt).first(index), name);
               return routed && !predicate->matches(*routed);
           });
}

std::vector<topic_mask> masks_of(const component& of) {
    std::vector<topic_mask> out;
    bool follows_router = false;
    for (std::size_t index = 0; index < of.smt.size(); ++index) {
        const auto& step = of.smt[index];
        follows_router |= is_router(step);
        if (!tests_topic(step) || step.negate || !(hides_values(step) || is_filter(step))) continue;
        const auto regex = kafka::value_of(step.predicate_options, "pattern");
        auto& mask = out.emplace_back();
        mask.identity = step_text(step, true);
        mask.subject = fmt::format("the predicate \"{}\" of {}", regex, short_type(step.type));
        mask.patterns = patterns_of_regex(regex).value_or(std::vector{pattern_around_regex(regex)});
        mask.is_filter = is_filter(step);
        mask.follows_router = follows_router;
        mask.is_diverted = follows_router && is_diverted(of, index, mask.patterns);
    }
    const auto* excluded = of.settings.find("field.exclude.list");
    for (const auto& each : excluded != nullptr ? excluded->items : std::vector<std::string>()) {
        if (!each.contains(':')) continue;
        out.push_back({.identity = each,
                       .subject = fmt::format("\"{}\" in field.exclude.list", each),
                       .patterns = {each.substr(0, each.find(':'))},
                       .follows_router = follows_router});
    }
    return out;
}

// Whether the definition shows that the mask misses topics that it is probably meant for.
bool is_lifted(const topic_mask& mask, const std::vector<std::string>& topics) {
    if (mask.follows_router) return mask.is_diverted;
    bool fits_other_prefix = false;
    for (const auto& pattern : mask.patterns) {
        const auto rest = pattern.substr(prefix_of(pattern).size());
        for (const auto& topic : topics) {
            if (patterns_meet(topic, pattern)) return false;
            fits_other_prefix |= !rest.empty() && patterns_meet(topic, prefix_of(topic) + rest);
        }
    }
    return fits_other_prefix;
}

std::string checksum_of(const topic_mask& mask) {
    return fmt::format("{:08x}", base::crc32c(base::as_bytes(mask.identity)));
}

}  // namespace

std::vector<std::string> reached_masks(const component& of) {
    std::vector<std::string> out;
    for (const auto& each : masks_of(of)) {
        if (!is_lifted(each, topics_of(of))) out.push_back(checksum_of(each));
    }
    return out;
}

std::string check_masks(const std::optional<std::vector<std::string>>& reached,
                        const component& now) {
    for (const auto& each : masks_of(now)) {
        if (!is_lifted(each, topics_of(now))) continue;
        if (reached ? std::ranges::count(*reached, checksum_of(each)) == 0 : each.is_filter)
            continue;
        return fmt::format(
            "{} would match its topics only {}, so the data that it should leave out would be "
            "written; change it, or remove it",
            each.subject, each.is_diverted ? "before the router" : "if they had another prefix");
    }
    return {};
}

}  // namespace weir::connect::pipeline
