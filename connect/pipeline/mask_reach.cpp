#include "connect/pipeline/mask_reach.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/crc32c.hpp"
#include "base/text/ascii.hpp"
#include "base/text/java_regex.hpp"
#include "base/text/lists.hpp"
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
        mask.identity = fmt::format("{}|{}", short_type(step.type), regex);
        mask.subject = fmt::format("the predicate \"{}\" of {}", regex, short_type(step.type));
        mask.patterns = patterns_of_regex(regex).value_or(std::vector{pattern_around_regex(regex)});
        mask.is_filter = is_filter(step);
        mask.follows_router = follows_router;
        mask.is_diverted = follows_router && is_diverted(of, index, mask.patterns);
    }
    const auto* excluded = of.settings.find("field.exclude.list");
    for (const auto& each : excluded != nullptr ? excluded->items : std::vector<std::string>()) {
        if (!each.contains(':')) continue;
        out.push_back({.identity = each.substr(0, each.find(':')),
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

std::vector<std::string_view> hidden_fields(const data::transform_step& step) {
    std::vector<std::string_view> out;
    for (const auto* option : {"fields", "exclude", "blacklist"}) {
        for (const auto item : base::split(kafka::value_of(step.options, option), ',')) {
            if (hides_values(step) && !base::trim(item).empty()) out.push_back(base::trim(item));
        }
    }
    return out;
}

// Whether an earlier step than that at `index` gives the field a name that no step hides.
bool is_renamed(const component& of, std::size_t index, std::string_view field) {
    const auto is_of_key = [](const auto& step) { return step.type.ends_with("$Key"); };
    const auto is_hidden = [&](std::string_view name) {
        return std::ranges::any_of(of.smt, [&](const auto& step) {
            return std::ranges::count(hidden_fields(step), name) > 0;
        });
    };
    bool out = false;
    for (const auto& step : std::span(of.smt).first(index)) {
        if (!step.predicate.empty() || is_of_key(step) != is_of_key(of.smt[index])) continue;
        for (const auto pair : base::split(kafka::value_of(step.options, "renames"), ',')) {
            const auto new_name = base::trim(pair.substr(pair.find(':') + 1));
            if (new_name == field) return false;
            out |= base::trim(pair.substr(0, pair.find(':'))) == field && !is_hidden(new_name);
        }
    }
    return out;
}

struct mask_state {
    std::string checksum;
    std::string cause;  // why it misses its data; empty if it does not
    bool is_filter = false;
};

std::vector<mask_state> mask_states(const component& of) {
    const auto checksum = [](const std::string& text) {
        return fmt::format("{:08x}", base::crc32c(base::as_bytes(text)));
    };
    std::vector<mask_state> out;
    for (const auto& each : masks_of(of)) {
        const auto cause =
            fmt::format("{} would match its topics only {}", each.subject,
                        each.is_diverted ? "before the router" : "if they had another prefix");
        out.push_back(
            {checksum(each.identity), is_lifted(each, topics_of(of)) ? cause : "", each.is_filter});
    }
    for (std::size_t index = 0; index < of.smt.size(); ++index) {
        const auto& step = of.smt[index];
        for (const auto field : hidden_fields(step)) {
            const auto cause = fmt::format("a step renames \"{}\" before {} hides it", field,
                                           short_type(step.type));
            out.push_back(
                {checksum(std::string(field)), is_renamed(of, index, field) ? cause : ""});
        }
    }
    return out;
}

}  // namespace

std::vector<std::string> reached_masks(const component& of) {
    std::vector<std::string> out;
    for (auto& each : mask_states(of)) {
        if (each.cause.empty()) out.push_back(std::move(each.checksum));
    }
    return out;
}

std::string check_masks(const std::optional<std::vector<std::string>>& reached,
                        const component& now) {
    for (const auto& each : mask_states(now)) {
        if (each.cause.empty()) continue;
        if (reached ? std::ranges::count(*reached, each.checksum) == 0 : each.is_filter) continue;
        return each.cause +
               ", so the data that it should leave out would be written; change it, or remove it";
    }
    return {};
}

}  // namespace weir::connect::pipeline
