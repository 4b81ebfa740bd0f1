// rest_catalog: the client of Iceberg's REST catalog API.
#pragma once

#include "connectors/iceberg/catalog/catalog.hpp"
#include "connectors/iceberg/catalog/rest_client.hpp"
#include "connectors/iceberg/storage/storage_pool.hpp"

namespace weir::connectors::iceberg {

// `storages` and `waits` outlive it. The storages of its tables call it to renew their credentials.
std::unique_ptr<catalog> make_rest_catalog(rest_options options, storage_pool& storages,
                                           const patience& waits);

}  // namespace weir::connectors::iceberg
