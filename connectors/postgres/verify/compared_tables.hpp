// compared_tables: the tables and views of a source that `weir verify` reads. Blocks.
#pragma once

#include "connect/sdk/verifier.hpp"
#include "connectors/postgres/verify/source_tables.hpp"

namespace weir::connectors::postgres::verify {

// As read_source_tables(), with the source's positions, and with a session that is ready to scan.
std::expected<sourced_tables, std::string> read_compared(source_and_sink pair,
                                                         const sdk::verifier& host);

// Adds the views that the sink reads. Each has no schema, and its topic as its name.
void add_views(const sdk::settings& sink, sourced_tables& into);

}  // namespace weir::connectors::postgres::verify
