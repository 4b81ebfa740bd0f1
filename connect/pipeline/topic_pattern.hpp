// topic_pattern: topic names, and patterns of them with * (anything) and ? (one character). Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace weir::connect::pipeline {

// Followed by its group, this is the topic with the state of a stateful transform.
inline constexpr std::string_view state_topic_prefix = "weir-state.";

// The usual topic of a schema registry.
inline constexpr std::string_view schemas_topic = "_schemas";

// Whether Kafka or Weir keeps its own data in the topic.
constexpr bool is_internal_topic(std::string_view name) {
    return name.starts_with("__") || name == "connect-offsets" || name == "weir-cuts" ||
           name == schemas_topic || name.starts_with(state_topic_prefix);
}

// The internal topics that a connector created by REST may not use: all but Debezium's heartbeats.
constexpr bool is_reserved_topic(std::string_view name) {
    return is_internal_topic(name) && !name.starts_with("__debezium");
}

// Whether Kafka takes it for a topic's name.
bool is_topic_name(std::string_view text);
// The same with * and ? in it.
bool is_topic_pattern(std::string_view text);
// Why a transform may not write to this topic; empty if it may.
std::string check_output_topic(std::string_view name);
bool has_wildcard(std::string_view text);

// Whether there is a name that both patterns match; a name is a pattern that matches itself.
bool patterns_meet(std::string_view left, std::string_view right);

// What a source's topic may come to: "shop.{schema}.{table}" is "shop.*.*".
std::string pattern_of_template(std::string_view topic);

// Connect's topics.regex as patterns: literals, \. and .* and . and | at the top, which is what
// most such expressions are. Nothing for the others.
std::optional<std::vector<std::string>> patterns_of_regex(std::string_view regex);
// A pattern that matches at least the names that any such expression matches.
std::string pattern_around_regex(std::string_view regex);

}  // namespace weir::connect::pipeline
