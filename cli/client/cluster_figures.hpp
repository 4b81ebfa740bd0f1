// cluster_figures: what `weir top` shows of a group of workers. Pure; the page is untrusted.
#pragma once

#include "base/json/value.hpp"
#include "cli/client/figures.hpp"

namespace weir::cli {

// Both take the figures that a task publishes.
void add_task_numbers(const base::json::value& figures, connector_figures& into);
void add_task_samples(const base::json::value& figures, const std::string& connector,
                      reading& into);

// `page` is the answer to GET /cluster?expand=status. Replaces the node's own connectors and their
// problems in `into` with those of the whole group. Does nothing for a worker that runs alone.
void add_cluster(const base::json::value& page, reading& into);

}  // namespace weir::cli
