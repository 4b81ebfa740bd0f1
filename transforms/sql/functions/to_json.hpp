// to_json: converts values of SQL to JSON. Pure.
#pragma once

#include "transforms/sql/values/json_value.hpp"

namespace weir::transforms::sql {

// A value of SQL as JSON, as to_jsonb() makes it. False: `in` has the error.
bool to_json(call_context& in, type is, const datum& of, json& into);

}  // namespace weir::transforms::sql
