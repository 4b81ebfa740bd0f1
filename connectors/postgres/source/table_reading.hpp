// table_reading: which rows a source reads besides the changes of the stream, by a snapshot before
// it or beside it, and what it knows of the tables from then on. Pure.
#pragma once

#include <optional>
#include <vector>

#include "connectors/postgres/source/open_stream.hpp"
#include "connectors/postgres/source/options.hpp"
#include "connectors/postgres/source/publication/known_tables.hpp"
#include "connectors/postgres/source/snapshot/backfill.hpp"
#include "connectors/postgres/source/snapshot/plan.hpp"

namespace weir::connectors::postgres {

// The snapshot of `opened`. `known`: tables that an interrupted one has given are not read again.
// `only`: of initial_only, the tables that the snapshot before left out; empty: all are read.
snapshot_plan plan_rows(const source_settings& settings, const opened_stream& opened,
                        const std::optional<known_tables>& known, const std::vector<oid>& only);
// As a snapshot of all of them leaves the tables.
known_tables tables_of_snapshot(const opened_stream& opened);

// Tables whose rows are to be read beside the stream. `left`: those that a run before was reading.
owed_tables find_owed_rows(const source_settings& settings, const opened_stream& opened,
                           const std::optional<known_tables>& known, const backfill_state& left);
backfill_options options_of_backfill(const source_settings& settings, const opened_stream& opened,
                                     const column_memory& columns);

// What stays known of tables when the stream does not continue at `given`.
void pass_gap(const position& given, const opened_stream& opened, known_tables& known);

}  // namespace weir::connectors::postgres
