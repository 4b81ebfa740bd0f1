// type_checks: notes a problem where a column's type alters the values of the records, and keeps
// the history of those types. Belongs to the task's thread.
#pragma once

#include "connectors/postgres/sink/table_set.hpp"

namespace weir::connectors::postgres {

// Call it after `plan` has fitted the feed's table to `change.now`.
void check_types(table_set& tables, table_feed& feed, const outline_change& change,
                 const evolution_plan& plan);

// For a table of MySQL, whose copy the user may have created with other types.
void check_existing_columns(table_set& tables, table_feed& feed, const outline_change& change);

// The limits of the feed's table for records of the same shape as `record`.
std::vector<column_limit> limits_for(const table_feed& feed, const weir_record& record,
                                     const sink_options& options);

// Notes the values that exceed the limits of `mapping`, which Postgres shortens without an error.
void check_values(table_notes& notes, table_feed& feed, const row_mapping& mapping, sink_row row);

}  // namespace weir::connectors::postgres
