// group_leaver: removes the members of a crashed process from their groups. librdkafka has no call
// for this, so the request goes directly to the coordinator. It fails on secured connections; the
// group then waits for the sessions to expire.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "connect/worker/worker_options.hpp"

namespace weir::cli {

// `settings` are those of the clients, under librdkafka's names.
connect::worker::leave_function make_group_leaver(
    std::string bootstrap, const std::vector<std::pair<std::string, std::string>>& settings);

// For the cluster of the embedded broker.
connect::worker::clear_function make_group_clearer(std::string bootstrap);

}  // namespace weir::cli
