// row_comparison: a comparison of rows, such as (a, b) < (1, 2), as conditions on their items.
// Pure.
#pragma once

#include "transforms/sql/syntax/problem.hpp"
#include "transforms/sql/syntax/syntax.hpp"

namespace weir::transforms::sql {

// `of` is an operator, IN, BETWEEN, IS DISTINCT FROM, IS NULL or IS NOT NULL over rows. Any other
// node is returned unchanged.
result<syntax_node> expand_rows(syntax_node of);

}  // namespace weir::transforms::sql
