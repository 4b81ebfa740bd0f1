// sql_transform: makes the transform for the SQL of a [transform.NAME]. Pure.
#pragma once

#include "connect/data/stream_transform.hpp"

namespace weir::transforms::streams {

// The error lists the first problem of each statement.
connect::data::made_stream make_sql_transform(const connect::data::stream_definition& definition);

}  // namespace weir::transforms::streams
