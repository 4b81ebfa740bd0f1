// connector_defaults: key.converter, value.converter and their options in [node]. As in the
// properties of a Connect worker, they apply to Connect's classes that name no converter. Pure.
#pragma once

#include "connect/pipeline/reader.hpp"

namespace weir::connect::pipeline {

// Checks these keys and moves them from `node` to pipeline::connector_defaults.
void take_connector_defaults(config::document_value& node, bool has_registry, reading& into);

}  // namespace weir::connect::pipeline
