// deferred_error: the error of a row as a value. It takes the place of what could not be computed,
// and is raised only where the result depends on it, so that a later condition or join can still
// remove the row. It names the row where it arose. Pure.
#pragma once

#include "connect/data/stateful_transform.hpp"
#include "transforms/sql/values/failed_value.hpp"
#include "transforms/views/state/value_codec.hpp"

namespace weir::transforms::views {

using sql::is_failed;

sql::datum defer_error(const connect::data::row_error& error, connect::data::arena& memory);
connect::data::row_error error_of(const sql::datum& deferred, bool& is_damaged);

// The bytes omit the position, because a comment in the SQL moves it without a rebuild.
void append_deferred(const sql::datum& deferred, std::string& to);
// The result views the reader's bytes.
sql::datum read_deferred(value_reader& from, int at);

}  // namespace weir::transforms::views
