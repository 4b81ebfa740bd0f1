// Topics that the broker makes itself: the internal ones, and those that a client names first.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "broker/io/task.hpp"
#include "broker/protocol/error_codes.hpp"
#include "broker/protocol/own_topics.hpp"

namespace weir::broker::api {

struct services;

// The values that this node's settings give a new topic; -1 leaves them to the controller's.
std::int32_t partitions_by_default(const services& node);
std::int16_t replicas_by_default(const services& node);

// Creates the topics with the broker's defaults (Weir's own with their own settings), all in
// one step. Gives the error of each that could not be created; "exists already" is none.
io::task<std::map<std::string, error_code>> create_missing_topics(services& node,
                                                                  std::vector<std::string> names);

// Why groups or transactions that have lately asked this shard have no coordinator.
std::vector<std::string> coordinator_problems(const services& node);

}  // namespace weir::broker::api
