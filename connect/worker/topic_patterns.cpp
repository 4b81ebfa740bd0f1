#include "connect/worker/topic_patterns.hpp"

#include <algorithm>

#include "base/text/glob.hpp"
#include "connect/pipeline/topic_pattern.hpp"
#include "connect/stores/position_store.hpp"
#include "connect/worker/core/cut_format.hpp"

namespace weir::connect::worker {
namespace {

std::string regex_of(std::string_view pattern) {
    std::string out = "^";
    for (const char c : pattern) {
        if (c == '*') {
            out += ".*";
        } else if (c == '?') {
            out += '.';
        } else if (c == '.') {
            // The only character of topic names that means something else.
            out += "\\.";
        } else {
            out += c;
        }
    }
    out += '$';
    return out;
}

// Patterns skip the topics with these prefixes, unless the component also names such a topic.
constexpr std::string_view hidden_prefixes[] = {"__", pipeline::state_topic_prefix};

bool names_topic_with(std::string_view prefix, const std::vector<std::string>& from) {
    return std::ranges::any_of(from, [prefix](const auto& each) {
        return each.starts_with(prefix) && !pipeline::has_wildcard(each);
    });
}

}  // namespace

subscription subscription_of(const std::vector<std::string>& from, std::string_view dead_letters) {
    subscription out;
    bool patterns = false;
    for (const auto& each : from) {
        patterns = patterns || pipeline::has_wildcard(each);
        out.topics.push_back(pipeline::has_wildcard(each) ? regex_of(each) : each);
    }
    if (!patterns) return out;
    const auto hide = [&](std::string_view name, const std::string& regex) {
        if (name.empty() || std::ranges::find(from, name) != from.end()) return;
        if (!out.hidden.empty()) out.hidden += ',';
        out.hidden += regex;
    };
    for (const auto prefix : hidden_prefixes) {
        auto regex = regex_of(prefix);
        regex.pop_back();  // the $
        if (!names_topic_with(prefix, from)) hide(prefix, regex);
    }
    hide(stores::positions_topic, regex_of(stores::positions_topic));
    hide(core::cuts_topic, regex_of(core::cuts_topic));
    hide(dead_letters, regex_of(dead_letters));
    return out;
}

bool is_subscribed(const std::string& topic, const std::vector<std::string>& from,
                   std::string_view dead_letters) {
    if (std::ranges::find(from, topic) != from.end()) return true;
    if (topic == stores::positions_topic || topic == core::cuts_topic || topic == dead_letters)
        return false;
    for (const auto prefix : hidden_prefixes) {
        if (topic.starts_with(prefix) && !names_topic_with(prefix, from)) return false;
    }
    return std::ranges::any_of(from,
                               [&](const auto& each) { return base::glob_matches(each, topic); });
}

}  // namespace weir::connect::worker
