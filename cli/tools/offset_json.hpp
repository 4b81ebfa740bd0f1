// The files of kafka-delete-records: {"partitions": [{"topic": "t", "partition": 0, "offset": 1}],
// "version": 1}, and of kafka-leader-election: the same without offsets and version. Also the two
// files of kafka-reassign-partitions.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/admin/leader_calls.hpp"

namespace weir::cli::tools {

// In the order of the file; a partition may be named again.
tool_result<std::vector<std::pair<topic_partition, std::int64_t>>> parse_offset_json(
    std::string_view text);

// In the order of the file; each partition once.
tool_result<std::vector<topic_partition>> parse_partition_json(std::string_view text);

struct assignment {
    topic_partition partition;
    std::vector<broker::node_id> replicas;
    std::vector<std::string> log_dirs;  // by replica; "any" leaves the choice to the broker
};
// {"partitions": [{"topic": "t", "partition": 0, "replicas": [1, 2], "log_dirs": [...]}]}
tool_result<std::vector<assignment>> parse_assignment_json(std::string_view text);
std::string assignment_json(std::span<const assignment> assignments);
// {"topics": [{"topic": "t"}]}
tool_result<std::vector<std::string>> parse_topics_json(std::string_view text);

}  // namespace weir::cli::tools
