// key_values: the values of a key column that may get the record key of another row. Pure.
#pragma once

#include "connect/cdc/events/table_schema.hpp"
#include "connectors/mysql/tables/table_state.hpp"

namespace weir::connectors::mysql {

// Why records cannot tell this value from others, and the remedy. It continues "its key has ", and
// is empty if they can.
std::string_view ambiguity_of(const column_definition& column, std::string_view value,
                              const cdc::event_options& options);

// The member of a table's state that remembers such a value; null if there is none.
using key_flag = bool key_marks::*;
key_flag key_flag_of(const column_definition& column, std::string_view value,
                     const cdc::event_options& options);

}  // namespace weir::connectors::mysql
