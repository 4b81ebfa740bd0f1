// topic_ids: asks for the ids of topics.
#pragma once

#include <map>

#include "connect/worker/task/side_question.hpp"
#include "connect/worker/topics/group_reader.hpp"

namespace weir::connect::worker {

// By topic; 0 means that it is missing. Empty after an error.
using topic_ids = std::map<std::string, std::uint32_t>;

// Asks nothing if there are no topics, or if the cluster's login allows no admin client.
void ask_for_ids(const task_setup& setup, std::vector<std::string> topics,
                 side_question<topic_ids>& question);

// Waits for the answer.
read_result set_topic_ids(const task_setup& setup, std::span<weir_partition> of);

}  // namespace weir::connect::worker
