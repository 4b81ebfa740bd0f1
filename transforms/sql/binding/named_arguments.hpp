// named_arguments: puts the arguments of f(a, days => 1) in the order of a function's parameters,
// and fills in its defaults. Pure.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "transforms/sql/expression.hpp"
#include "transforms/sql/syntax/problem.hpp"
#include "transforms/sql/syntax/syntax.hpp"

namespace weir::transforms::sql {

// `arguments` are those of `call`. They stay as they are if no overload of `name` needs a change.
result<void> arrange_arguments(std::string_view name, const syntax_node& call,
                               std::vector<expression>& arguments);

}  // namespace weir::transforms::sql
