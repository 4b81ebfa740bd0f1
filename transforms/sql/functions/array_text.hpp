// array_text: arrays as Postgres writes them: {1,NULL,"a b"}.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "transforms/sql/values/function.hpp"

namespace weir::transforms::sql {

// All return false if `in` has an error.
// Copies the items into the call's memory.
bool give_array(call_context& in, const std::vector<datum>& of, datum& result);
bool append_array(call_context& in, type item, const datum& of, std::string& to);
bool read_array(call_context& in, std::string_view text, type item, std::vector<datum>& into);

}  // namespace weir::transforms::sql
