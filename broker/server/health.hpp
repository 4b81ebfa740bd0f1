// What /health says of a broker: nothing but "ok", or each log that cannot be written, and why.
// Pure.
#pragma once

#include <string>
#include <vector>

#include "broker/replication/replica_manager.hpp"

namespace weir::broker::server {

struct log_failures {
    std::string data_directory;
    std::string metadata_log;  // why it is offline; empty: it is not
    std::vector<replication::offline_partition> partitions;
    std::vector<std::pair<std::string, offset>> damaged = {};  // directories that await a repair
};

// Empty when there are none, else some lines.
std::string describe(const log_failures& all);

}  // namespace weir::broker::server
