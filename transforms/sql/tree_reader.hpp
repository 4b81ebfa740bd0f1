// tree_reader: the parse tree that libpg_query gives as JSON, as syntax. Part of the parser.
#pragma once

#include <string_view>
#include <vector>

#include "transforms/sql/problem.hpp"
#include "transforms/sql/syntax.hpp"

namespace weir::transforms::sql {

result<std::vector<select_statement>> read_tree(const char* text, std::string_view sql);

}  // namespace weir::transforms::sql
