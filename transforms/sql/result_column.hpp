// result_column: a column of the result of a select.
#pragma once

#include <string>
#include <vector>

#include "transforms/sql/values/type.hpp"

namespace weir::transforms::sql {

struct result_column {
    std::string name;
    type is;
    bool is_all = false;  // *: all members of the record
    bool is_type_guessed = false;
    std::vector<std::string> merged_members = {};  // * omits them, because USING has listed them
};

}  // namespace weir::transforms::sql
