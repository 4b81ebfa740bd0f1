// topic_patterns: turns topic names with the wildcards * and ? into a librdkafka subscription.
// Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace weir::connect::worker {

struct subscription {
    std::vector<std::string> topics;  // names, or regular expressions that begin with ^
    // Regular expressions of topics that no pattern is to match: the internal ones, and the dead
    // letters of the sink itself. Empty without patterns.
    std::string hidden;
};

subscription subscription_of(const std::vector<std::string>& from, std::string_view dead_letters);

// Whether that subscription includes `topic`.
bool is_subscribed(const std::string& topic, const std::vector<std::string>& from,
                   std::string_view dead_letters);

}  // namespace weir::connect::worker
