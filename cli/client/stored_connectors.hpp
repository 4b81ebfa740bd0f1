// stored_connectors: loads the connectors that were created by REST, as a worker with the same file
// would. They are read from the config topic, because the REST API masks their passwords.
#pragma once

#include "cli/client/loading.hpp"
#include "cli/client/topic_reader.hpp"

namespace weir::cli {

// Whether the file or its data directory shows that a config topic is in use.
bool has_config_topic(const connect::pipeline::pipeline& pipeline);

// Adds their components, errors and secrets to `read`, which `loader` has loaded.
text_result<void> add_stored_connectors(const pipeline_loader& loader,
                                        const cluster_access& cluster,
                                        connect::pipeline::reading& read);

}  // namespace weir::cli
