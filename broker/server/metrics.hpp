// Collects the content of /metrics from the shards on each request. metrics.tbl defines the names,
// labels and help texts.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "base/metrics.hpp"
#include "broker/network/server.hpp"
#include "broker/server/engine.hpp"

namespace weir::broker::server {

class certificates;

struct metrics_sources {
    engine& node;
    const network::shared_limits& limits;
    io::blocking_thread& builder;  // makes the samples, so that a large page delays no request
    const certificates& tls;
    std::vector<network::server*> servers;
    std::vector<std::string> listeners;         // the names of the servers
    std::vector<network::server*> all_servers;  // with those of the controller
};

// Runs on the first shard.
io::task<std::vector<base::metric_family>> gather_metrics(metrics_sources from);

}  // namespace weir::broker::server
