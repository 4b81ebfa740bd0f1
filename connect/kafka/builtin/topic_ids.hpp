// topic_ids: the ids by which a topic differs from another one of the same name. librdkafka does
// not tell them, so this asks the cluster itself, where connections are plain; elsewhere they stay
// unknown.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "connect/worker/worker_options.hpp"

namespace weir::cli {

// `settings` are those of the clients, under librdkafka's names.
connect::worker::topic_id_function make_topic_ids(
    std::string bootstrap, const std::vector<std::pair<std::string, std::string>>& settings);

}  // namespace weir::cli
