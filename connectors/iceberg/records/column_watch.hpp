// column_watch: notices what changes without a definition show of dropped and renamed columns.
#pragma once

#include "connectors/iceberg/table/table.hpp"

namespace weir::connectors::iceberg {

// The table had the columns `before`, and has just been changed for this record's columns.
void watch_columns(run_context& context, table& target, const std::vector<column>& before,
                   const wanted_table& wanted, const weir_record& record);

}  // namespace weir::connectors::iceberg
