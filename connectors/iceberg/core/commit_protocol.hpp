// commit_protocol: the request that commits to a table, and what the table's metadata shows
// afterwards. Pure.
//
// Invariant: a request requires the snapshot that it was planned for. So of all the requests that
// were planned for one snapshot, by any run and however late they arrive, at most one is applied.
#pragma once

#include "connectors/iceberg/core/ledger.hpp"

namespace weir::connectors::iceberg {

// As in the REST catalog's CommitTableRequest.
struct commit_request {
    table_name name;
    json requirements = json::array();
    json updates = json::array();
};

// The ID that the catalog gives the format's schema.
int schema_id_in(const table_metadata& table, const table_format& format);

struct table_update {
    const table_format& format;
    const snapshot* added = nullptr;
    property_map properties = {};
};
commit_request plan_commit(table_name name, const table_metadata& table,
                           const table_update& update);
commit_request plan_expiry(table_name name, const table_metadata& table,
                           const std::vector<std::int64_t>& expired);

enum class table_change : std::uint8_t {
    none,
    renumbered,  // a commit to another branch has taken the next sequence number
    replaced,    // another engine has moved rows between files
    altered,     // another engine has changed rows
};

// What a run believes of a table.
struct table_belief {
    const table_metadata& table;  // as last loaded
    const table_format& format;
    std::int64_t head = no_snapshot;
    std::string run;
};
// Needs a restart if the run cannot continue, as after a rollback or a snapshot of another run.
result<table_change> change_since(const table_belief& known, const table_metadata& found);

}  // namespace weir::connectors::iceberg
