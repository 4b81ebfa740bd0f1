// registry_search: finds the schema registry for a verb that reads topics. docs/AVRO.md has the
// order. Nothing is requested before a record looks like Avro.
#pragma once

#include "cli/pipeline_tools/command.hpp"

namespace weir::cli::pipeline_tools {

verb_option registry_option(broker_choice& into);
connect::data::record_registries find_registries(const broker_choice& choice,
                                                 const cluster_access& cluster);

}  // namespace weir::cli::pipeline_tools
