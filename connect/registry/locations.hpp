// locations: decides which registry a converter's URL means, and which login applies to it.
//
// The login and the client certificate of [registry] are sent only to the URLs of [registry],
// because a connector created by REST may name any URL.
#pragma once

#include "connect/pipeline/pipeline.hpp"
#include "connect/registry/client.hpp"
#include "connect/registry/directory.hpp"

namespace weir::connect::registry {

bool is_embedded(const pipeline::registry_config& config, const location& wanted);
// Of a registry that is not the embedded one.
client_access access_of(const pipeline::registry_config& config, const location& wanted = {});

// `embedded` is null unless `config` describes the embedded registry.
std::shared_ptr<directory> make_directory(const pipeline::registry_config& config,
                                          std::shared_ptr<data::schema_registry> embedded);

}  // namespace weir::connect::registry
