// relation_of: describes a table to connect/cdc, which knows the types of Postgres. Pure.
#pragma once

#include <string>

#include "connect/cdc/events/dialect.hpp"
#include "connectors/mysql/model/table.hpp"

namespace weir::connectors::mysql {

// The type of the column's cells, as format = "exact" names it.
std::string exact_type_name(const column_definition& column);

// The types beyond the built-in ones that relations refer to.
const cdc::type_map& relation_types();

// Its id, version and aliases are not set.
cdc::relation relation_of(const table_name& name, const table_definition& definition,
                          cdc::event_format format);

// The columns of the table's record key, which the options may choose.
std::vector<std::uint16_t> record_key_of(const table_name& name, const table_definition& definition,
                                         const cdc::event_options& options);

// The codec of a column with a `native_type`. `is_precise`: bigint.unsigned.handling.mode.
cdc::codec codec_of_native(const cdc::column& column, const cdc::codec_tools& with,
                           bool is_precise);

}  // namespace weir::connectors::mysql
