// renamed_values: a rename may bring a column under a rule, although earlier records have its
// values in clear. These functions follow such columns through renames, and report that. Pure,
// apart from the log.
#pragma once

#include "connectors/mysql/source/task_state.hpp"

namespace weir::connectors::mysql {

// Follows an ALTER of this table. Precedes the statement's other effects.
void follow_renamed_values(task_state& task, const table_name& name, const statement& parsed);

// Follows the rename of a table, after its other effects. `former` is its state before them.
void pass_renamed_values(task_state& task, const table_state& former, const table_name& name);

// For a table that returns to the capture, before it loses its definition.
void follow_return(task_state& task, table_state& table);

// Reports each renamed column of which the rules now show less.
void report_renamed_values(task_state& task, table_state& table);

}  // namespace weir::connectors::mysql
