// takeover_backlog: DDL that the source reads after a takeover from another connector. The topics
// then have records of tables that the source has never seen, and the catalog is ahead of the
// stream.
#pragma once

#include "connectors/mysql/tables/table_events.hpp"

namespace weir::connectors::mysql {

// Whether any column may be a part of the key of the former connector's records.
bool has_unknown_key(const task_state& task, const table_state& table);

// For a table's first definition. Reports key types whose values Debezium writes differently.
void report_taken_keys(task_state& task, const table_state& table);

// Marks an ALTER that may give the table's records another key. Blocks.
result<> suspect_new_key(task_state& task, table_state& table, statement& parsed);

// Continues a dropped table that has changes after a new offset. A truncate event would empty its
// copies, and it cannot be read again.
void resume_dropped(task_state& task, table_events& events, table_state& table);

// Prepares the states of the tables that a statement names. Precedes its effects.
void prepare_tables(task_state& task, table_events& events, const statement& parsed);

// Corrects the states of the names that a RENAME gives to tables. Precedes the statement's effects.
void prepare_renames(task_state& task, const statement& parsed);

}  // namespace weir::connectors::mysql
