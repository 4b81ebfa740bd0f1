// table_contents: questions about the rows of target tables. None fails for lack of a privilege,
// because an error would end the sink's transaction. Blocks.
#pragma once

#include "connectors/postgres/sink/target_database.hpp"

namespace weir::connectors::postgres {

// True also for a view, and for a table that the role may not read. `prelude` is SQL that runs
// first.
database_result<bool> has_rows(sql_session& on, const target_name& table,
                               const std::string& prelude = {});

// Whether the tables or views have the same values in the columns that both have. Scans both. False
// if one may not be read.
database_result<bool> have_same_rows(sql_session& on, const std::array<target_name, 2>& tables);

}  // namespace weir::connectors::postgres
