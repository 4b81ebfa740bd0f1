// aliases: the columns whose values a statement returns under another name. Pure.
#pragma once

#include <utility>

#include "transforms/sql/syntax/syntax.hpp"

namespace weir::transforms::sql {

// Pairs of a column and an output that shows its whole value, also after a cast, lower() or ||.
// Results such as those of md5(), count() or substr() do not count. The column "*" is a whole row.
// An alias counts as a column too if another output shows the same value. The pair of "_value" with
// itself is a field of that name, which holds the whole record.
std::vector<std::pair<std::string, std::string>> aliases_of(const select_statement& statement);

// The columns of its topic that the statement certainly returns as they are. "*" stands for all.
std::vector<std::string> passed_columns(const select_statement& statement);

}  // namespace weir::transforms::sql
