// namesakes: finds MySQL's tables and columns that meet or miss each other in the target.
// Debezium's events of MySQL name no schema, so the tables of several databases may meet in one
// copy, and an edit of the source's format moves a table to another copy.
#pragma once

#include "connectors/postgres/sink/table_set.hpp"

namespace weir::connectors::postgres {

// For a new feed of events: reports that other topics write its table too.
void report_shared_table(table_set& tables, table_feed& feed);

// For an event with a row: reports that its topic also has that table of another database.
void report_merged_databases(table_set& tables, table_feed& feed, const weir_record& record);

// After a definition from MySQL: reports that another source has a table of the same name. From
// then on, another sink that writes the table is a problem too.
void report_merged_sources(table_set& tables, table_feed& feed);

// For an event of the feed: notes which of its table's copies no longer gets the changes.
database_result<void> follow_format(table_set& tables, table_feed& feed, std::int64_t record_ms);

// Postgres folds unquoted names to lower case, and MySQL does not. Reports a table or column that
// the change would create beside such a namesake.
database_result<void> check_folded_names(sql_session& target, table_set& tables, table_feed& feed,
                                         const outline_change& change);

}  // namespace weir::connectors::postgres
