// column_caveats: the warnings for a captured column that does not behave as in Postgres. Pure.
#pragma once

#include <string>
#include <string_view>

#include "connect/data/column_types.hpp"

namespace weir::transforms::sql {

// For a statement that passes the column to this function or operator, or to "ORDER BY". An empty
// operation stands for every use. The result is empty if Postgres would do the same.
std::string caveat_warning(const connect::data::typed_column& column, std::string_view operation);

}  // namespace weir::transforms::sql
