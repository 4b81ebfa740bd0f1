// parse_tree: libpg_query's JSON as values that can be built and destroyed without deep recursion.
// Part of the parser. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/json/value.hpp"

namespace weir::transforms::sql {

using parse_tree = base::json::value;

// A chain of operators is as deep as it is long. So a deeply nested member is parsed separately and
// replaced by {"part": index}. The last part is the root. Empty if the text is invalid.
std::vector<parse_tree> parse_in_parts(std::string_view text);

inline std::string string_of(const parse_tree& of, std::string_view name) {
    return std::string(of[name].string());
}
inline int place_of(const parse_tree& of) {
    return static_cast<int>(of["location"].integer().value_or(0));
}

// "ParamRef" -> "a parameter ($1)": what a user has written.
std::string described(const std::string& tag);

}  // namespace weir::transforms::sql
