// job_access: passes the worker's logins to a job. The server writes them into the job's setup.
#pragma once

#include "cli/client/job_mode.hpp"
#include "cli/client/topic_reader.hpp"
#include "connect/data/schema_registry.hpp"
#include "connect/pipeline/pipeline.hpp"

namespace weir::cli {

base::json::value job_setup_of(const cluster_access& cluster,
                               const connect::pipeline::registry_config& registry);

// Limited to the setup's "rights".
cluster_access job_cluster();
// Null without an external registry. A job reads the embedded one from its topic.
std::shared_ptr<connect::data::schema_registry> job_registry();

}  // namespace weir::cli
