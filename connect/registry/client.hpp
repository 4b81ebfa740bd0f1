// client: an external schema registry for converters. It caches references and GUIDs; id_watch
// caches ids.
#pragma once

#include "connect/data/schema_registry.hpp"
#include "connect/registry/connection.hpp"

namespace weir::connect::registry {

// Sends no request. An invalid URL or TLS file is an error of each call.
std::shared_ptr<data::schema_registry> make_client(client_access access);

}  // namespace weir::connect::registry
