// kept_rows: protects the values of rows that only the copy has when its source's table changes.
// Belongs to the task's thread.
#pragma once

#include "connectors/postgres/sink/table_set.hpp"

namespace weir::connectors::postgres {

// Whether the copy may have rows that its source lacks.
bool may_keep_rows(const sink_options& options, const table_note& note);

// MySQL's source shows a renamed column as a dropped and an added one. Notes the columns whose drop
// may destroy values of rows that only the copy has. Returns whether there are any.
bool keep_columns(table_set& tables, table_feed& feed, const outline_change& change);

}  // namespace weir::connectors::postgres
