// topic_regex: the regular expression with which a member subscribes. Pure.
#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "base/text/regex.hpp"

namespace weir::broker::coordinator::group {

// The error is in Kafka's words.
std::expected<base::regex, std::string> compile_topic_regex(std::string_view pattern);

}  // namespace weir::broker::coordinator::group
