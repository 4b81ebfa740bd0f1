// name_suggestion: what to say about a name that does not exist. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace weir::transforms::sql {

// "did you mean ...?" if one of `names` is near, else "the columns are: ...".
std::string name_suggestion(std::string_view name, std::vector<std::string_view> names,
                            std::string_view what = "columns");

}  // namespace weir::transforms::sql
