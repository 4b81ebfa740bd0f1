// registry_setup: how a verb that has the pipeline file reaches the pipeline's schema registries.
#pragma once

#include "connect/pipeline/reader.hpp"
#include "connect/registry/directory.hpp"

namespace weir::cli {

// The embedded registry is reached at its port, with the file's login and certificate.
std::shared_ptr<connect::registry::directory> registries_of(
    const connect::pipeline::pipeline& pipeline);

// Warns of unusable TLS files. With `connects`, an external registry that fails is an error.
void check_registries(connect::pipeline::reading& read, bool connects);

}  // namespace weir::cli
