// request: the JSON of the REST route /snapshot, and the tables that a request names. Pure. Errors
// are sentences.
#pragma once

#include "connectors/postgres/source/snapshot/backfill_queue.hpp"

namespace weir::connectors::postgres {

struct snapshot_request {
    std::vector<std::string> tables;  // names or patterns, as in the option `tables`
    std::string condition;            // empty: all rows
    queue_action action = queue_action::read;
    std::optional<std::string> signal = {};  // a record of the signal topic, instead of the above
};
std::expected<snapshot_request, std::string> parse_snapshot_request(std::string_view json);

// A partitioned table whose partitions have their own topics stands for those partitions.
std::expected<std::vector<const table_facts*>, std::string> requested_tables(
    const snapshot_request& request, const std::vector<table_facts>& all, bool via_root);

// Why this server cannot serve a request; empty if it can.
std::string why_no_backfill(const server_facts& server);

// The SQL for a condition, which may use only the columns that the table's records show.
std::expected<std::string, std::string> requested_sql(table_facts table,
                                                      const std::string& condition,
                                                      const backfill_options& options);

// `all` provides the estimated sizes.
std::string progress_json(const std::vector<backfill_entry>& tables,
                          const std::vector<table_facts>& all);

}  // namespace weir::connectors::postgres
