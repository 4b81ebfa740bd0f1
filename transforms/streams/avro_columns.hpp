// avro_columns: decides whether a select list has a fixed Avro schema, and with which types. Pure.
#pragma once

#include "transforms/streams/projection.hpp"

namespace weir::transforms::streams {

// The scale of a cast to numeric(p, s); -1 for any other expression.
int cast_scale(const sql::expression& value);
// Times that SQL computes have microseconds.
data::column_type in_microseconds(data::column_type type);
// An error with `depends_on_columns` may vanish once the input's types are known.
result<data::typed_columns> avro_columns(projection& select, const sql::record_row& row);
// See marked_key.hpp.
std::string_view key_types_of(const projection& select);

}  // namespace weir::transforms::streams
