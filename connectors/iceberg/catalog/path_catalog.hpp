// path_catalog: tables without a server, in WAREHOUSE/NAMESPACE/TABLE. FORMAT.md has the protocol.
#pragma once

#include "connectors/iceberg/catalog/catalog.hpp"

namespace weir::connectors::iceberg {

// `warehouse` is a location without a final slash.
std::unique_ptr<catalog> make_path_catalog(std::string warehouse, std::shared_ptr<storage> files,
                                           bool repairs_hints = true);

}  // namespace weir::connectors::iceberg
