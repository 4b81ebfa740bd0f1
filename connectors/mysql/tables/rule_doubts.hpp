// rule_doubts: reports the statements after which column rules may hide or show other values than
// the user expects. Pure, apart from the log.
#pragma once

#include "connectors/mysql/source/task_state.hpp"
#include "connectors/mysql/tables/hidden_columns.hpp"

namespace weir::connectors::mysql {

// A name keeps the rules that it has inherited, because its next column often gets the same values.
// `expected` is what the rules showed of that column before.
void note_reused_name(task_state& task, const table_state& table, const std::string& name,
                      std::uint32_t expected = all_characters);
// The same for the columns that an ALTER adds or renames.
void note_reused_names(task_state& task, const table_state& table, const statement& parsed);

// The catalog may have lost the statement's expressions by now.
void report_computed_columns(task_state& task, const statement& parsed);

// For a new relation, before note_hidden_columns(): reports the columns that it leaves out, but
// that an alias of their name would include.
void report_ended_inclusions(task_state& task, const table_state& table);

struct named_column {
    const table_state& table;
    const std::string& name;
};
// Reports a rename that brings a column under columns.include.
void report_inclusion(task_state& task, const named_column& former, const named_column& now);

}  // namespace weir::connectors::mysql
