#include "connect/worker/topics/topic_patterns.hpp"

#include <algorithm>
#include <set>

#include "base/text/glob.hpp"
#include "connect/pipeline/pipeline.hpp"
#include "connect/pipeline/topic_pattern.hpp"
#include "connect/stores/position_store.hpp"
#include "connect/worker/core/cut_format.hpp"

namespace weir::connect::worker {
namespace {

// Patterns skip the topics with these prefixes, unless the component also names such a topic.
constexpr std::string_view hidden_prefixes[] = {"__", pipeline::state_topic_prefix};

bool names_topic_with(std::string_view prefix, const std::vector<std::string>& from) {
    return std::ranges::any_of(from, [prefix](const auto& each) {
        return each.starts_with(prefix) && !pipeline::has_wildcard(each);
    });
}

}  // namespace

bool is_subscribed(const std::string& topic, const std::vector<std::string>& from,
                   std::string_view dead_letters) {
    if (std::ranges::find(from, topic) != from.end()) return true;
    if (topic == stores::positions_topic || topic == core::cuts_topic || topic == dead_letters)
        return false;
    if (topic == pipeline::schemas_topic) return false;
    for (const auto prefix : hidden_prefixes) {
        if (topic.starts_with(prefix) && !names_topic_with(prefix, from)) return false;
    }
    return std::ranges::any_of(from,
                               [&](const auto& each) { return base::glob_matches(each, topic); });
}

bool is_subscribed(const std::string& topic, const pipeline::component& reader) {
    return is_subscribed(topic, reader.from, reader.errors.dead_letter_topic) &&
           (reader.from_regex.empty() || reader.from_matcher.matches_whole(topic));
}

bool has_patterns(const std::vector<std::string>& from) {
    return std::ranges::any_of(from, pipeline::has_wildcard);
}

std::vector<std::string> subscription_of(const pipeline::component& reader,
                                         const std::vector<kafka::topic_info>& existing) {
    std::set<std::string> names;
    for (const auto& each : reader.from) {
        if (!pipeline::has_wildcard(each) && is_subscribed(each, reader)) names.insert(each);
    }
    for (const auto& each : existing) {
        if (is_subscribed(each.name, reader)) names.insert(each.name);
    }
    return {names.begin(), names.end()};
}

}  // namespace weir::connect::worker
