// derived_columns: finds the generated columns and defaults that may reveal a hidden column. Pure,
// apart from the log.
#pragma once

#include "connectors/mysql/binlog/computed_columns.hpp"
#include "connectors/mysql/source/task_state.hpp"

namespace weir::connectors::mysql {

struct derived_column {
    std::string warning;
    std::string digest;  // changes if the column may reveal something else
};

// Returns the computed columns that the rules hide less well than one of their operands.
std::vector<derived_column> find_derived_columns(const table_state& table,
                                                 std::span<const computed_column> computed,
                                                 const cdc::column_rules& rules);

// Takes all computed columns of the table. Reports each only once, because it may be intended, as
// the domain of a masked address is.
void report_derived_columns(task_state& task, table_state& table,
                            std::span<const computed_column> computed);

}  // namespace weir::connectors::mysql
