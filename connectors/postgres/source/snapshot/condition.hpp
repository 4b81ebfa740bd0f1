// condition: turns the condition of `weir snapshot --where` into SQL. Pure.
//
// The condition arrives over a port without authentication. So its text never reaches the server:
// each token is checked against a list and written again. The result is one expression that can
// only read the given columns of the current row. Postgres checks its grammar and types.
#pragma once

#include <expected>
#include <functional>
#include <string>
#include <string_view>

#include "connectors/postgres/model/relation.hpp"

namespace weir::connectors::postgres {

using column_test = std::function<bool(const relation&, const column&)>;

// The result is in parentheses. The error is a sentence.
std::expected<std::string, std::string> sql_of_condition(std::string_view text,
                                                         const relation& table,
                                                         const column_test& is_hidden);

// Whether a condition or the value of a row causes this error, so that a retry would not help.
bool is_error_of_condition(std::string_view sqlstate);

}  // namespace weir::connectors::postgres
