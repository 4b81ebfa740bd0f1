// topic_patterns: decides which topics the names and patterns (* and ?) of `from` select. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "connect/kafka/client.hpp"
#include "connect/pipeline/pipeline.hpp"

namespace weir::connect::worker {

// Patterns match neither internal topics nor the dead letters of the component itself.
bool is_subscribed(const std::string& topic, const std::vector<std::string>& from,
                   std::string_view dead_letters);

// The same for a component, whose topics.regex may narrow its patterns.
bool is_subscribed(const std::string& topic, const pipeline::component& reader);

bool has_patterns(const std::vector<std::string>& from);
// The topics that the component names, and those of `existing` that its patterns match; sorted.
std::vector<std::string> subscription_of(const pipeline::component& reader,
                                         const std::vector<kafka::topic_info>& existing);

}  // namespace weir::connect::worker
