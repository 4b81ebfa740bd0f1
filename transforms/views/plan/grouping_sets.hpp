// grouping_sets: the sets that GROUP BY stands for with ROLLUP, CUBE and GROUPING SETS. Pure.
#pragma once

#include <vector>

#include "transforms/sql/syntax/problem.hpp"
#include "transforms/sql/syntax/syntax.hpp"

namespace weir::transforms::views {

using written_set = std::vector<const sql::syntax_node*>;

// The sets point into `items`.
sql::result<std::vector<written_set>> expand_sets(const std::vector<sql::syntax_node>& items);

bool reads_no_column(const sql::syntax_node& key);
// Whether Postgres takes two keys with the same value for one. It rolls up others separately.
bool are_one_key(const sql::syntax_node& left, const sql::syntax_node& right,
                 const sql::select_statement& select);

}  // namespace weir::transforms::views
