// registry_search: finds the schema registry for a verb that reads topics. docs/AVRO.md has the
// order. Nothing is requested before a record looks like Avro.
#pragma once

#include "cli/client/command.hpp"

namespace weir::cli {

enum class avro_reading : std::uint8_t {
    resolved,  // with the defaults and aliases of the subject's newest schema, as in a pipeline
    as_written,
};

verb_option registry_option(broker_choice& into);
connect::data::record_registries find_registries(const broker_choice& choice,
                                                 const cluster_access& cluster,
                                                 avro_reading reading = avro_reading::resolved);

}  // namespace weir::cli
