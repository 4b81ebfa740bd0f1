// directory_storage: storage in the node's file system.
#pragma once

#include "connect/sdk/confinement.hpp"
#include "connectors/iceberg/storage/storage.hpp"

namespace weir::connectors::iceberg {

// The absolute path of a location in a file system; nothing for any other.
std::optional<std::string> local_path(std::string_view location);

std::shared_ptr<storage> make_directory_storage(sdk::confinement limits);

}  // namespace weir::connectors::iceberg
