// source_columns: what each source table of a feed last called its columns. The feed's outline does
// not show that, because it may be the definition of another shard. Pure.
#pragma once

#include "connectors/postgres/sink/column_history.hpp"

namespace weir::connectors::postgres {

// The attnum of each name that a table has had; negative if its last definition lacked the name.
using column_numbers = std::map<std::string, std::int64_t>;
// By table_note::writer.
using source_columns = std::map<std::string, column_numbers>;

// For a table whose numbers were not noted. `history` is that of the outline's feed.
column_numbers numbers_of(const table_outline& outline, const column_history& history);

// Sets outline_column::change in the table's next definition.
void mark_changes(const column_numbers& known, table_outline& next);

column_numbers next_numbers(column_numbers known, const table_outline& next);

}  // namespace weir::connectors::postgres
