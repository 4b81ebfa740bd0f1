// parser: the gateway to libpg_query, Postgres's own parser: a text as statements. What Postgres
// understands and we do not is refused by its name. Pure; any thread.
#pragma once

#include <string>
#include <vector>

#include "transforms/sql/syntax/problem.hpp"
#include "transforms/sql/syntax/syntax.hpp"

namespace weir::transforms::sql {

// Statements are separated by semicolons.
result<std::vector<select_statement>> parse(const std::string& text);
// An expression alone, as of a WHERE.
result<syntax_node> parse_expression(const std::string& text);

}  // namespace weir::transforms::sql
