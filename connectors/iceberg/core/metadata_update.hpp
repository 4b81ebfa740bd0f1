// metadata_update: what a catalog does to a metadata.json, for tables that have no catalog. It
// knows the requests of commit_protocol.hpp, and keeps the members that it does not know. Pure.
#pragma once

#include "connectors/iceberg/core/commit_protocol.hpp"

namespace weir::connectors::iceberg {

struct table_creation {
    table_format format;
    property_map properties;
};

struct table_identity {
    std::string uuid;
    std::string location;
};
json first_metadata(const table_creation& wanted, const table_identity& identity,
                    std::int64_t now_ms);

struct metadata_file {
    std::string path;
    json content;
};
// The next version. The error names a requirement that does not hold.
result<json> updated_metadata(metadata_file previous, const commit_request& request,
                              std::int64_t now_ms);

}  // namespace weir::connectors::iceberg
