// derived_columns: finds the generated columns that may reveal a hidden column. Pure, apart from
// the log.
#pragma once

#include "connectors/mysql/server/catalog.hpp"
#include "connectors/mysql/source/task_state.hpp"

namespace weir::connectors::mysql {

struct derived_column {
    std::string name;
    std::string warning;
};

// Those of which the rules show more than of a column in their expression.
std::vector<derived_column> find_derived_columns(const cdc::relation& table,
                                                 std::span<const generated_column> generated,
                                                 const cdc::column_rules& rules);

// Reports each only once, because it may be intended, as the domain of a masked address is.
void report_derived_columns(task_state& task, table_state& table,
                            std::span<const generated_column> generated);

}  // namespace weir::connectors::mysql
