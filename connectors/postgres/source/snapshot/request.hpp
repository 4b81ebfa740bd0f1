// request: the JSON of the REST route /snapshot, and the tables that a request names. Pure. Errors
// are sentences.
#pragma once

#include "connectors/postgres/source/snapshot/backfill.hpp"

namespace weir::connectors::postgres {

struct snapshot_request {
    std::vector<std::string> tables;  // names or patterns, as in the option `tables`
    std::string condition;            // empty: all rows
};
std::expected<snapshot_request, std::string> parse_snapshot_request(std::string_view json);

// A partitioned table whose partitions have their own topics stands for those partitions.
std::expected<std::vector<const table_facts*>, std::string> requested_tables(
    const snapshot_request& request, const std::vector<table_facts>& all, bool via_root);

// `all` provides the estimated sizes.
std::string progress_json(const std::vector<backfill_entry>& tables,
                          const std::vector<table_facts>& all);

}  // namespace weir::connectors::postgres
