// written_path: a path as users of other tools write it, in the form that path_template reads.
// Pure.
//
//     %Y-%m-%d              {ts:%Y-%m-%d}   Vector, strftime
//     {ts:yyyy-MM-dd}       {ts:%Y-%m-%d}   Kafka Connect's path.format, Java
//     %{+yyyy.MM.dd}        {ts:%Y.%m.%d}   Filebeat, Logstash
//     ${topic}, {{ topic }} {topic}         Kafka Connect
//     ~/lake                HOME/lake
#pragma once

#include <expected>
#include <string>
#include <string_view>

namespace weir::connect::files {

// The error is a sentence. An empty `home` is unknown.
std::expected<std::string, std::string> path_of(std::string_view written, std::string_view home);

// What may have been meant otherwise; empty for nothing.
std::string doubt_of(std::string_view written);

}  // namespace weir::connect::files
