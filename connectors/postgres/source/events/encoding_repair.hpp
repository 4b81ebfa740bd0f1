// encoding_repair: makes the rows of a SQL_ASCII database valid UTF-8. Pure.
#pragma once

#include "connectors/postgres/model/change.hpp"
#include "connectors/postgres/source/events/table_notices.hpp"

namespace weir::connectors::postgres {

// Replaces invalid bytes with U+FFFD and reports the columns. The result may view `memory`.
row_change repair_encoding(row_change change, const table_schema& table, arena& memory,
                           table_notices& notices);

}  // namespace weir::connectors::postgres
