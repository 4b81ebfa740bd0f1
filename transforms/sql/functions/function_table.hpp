// function_table: all functions, operators and casts there are. Pure.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "transforms/sql/values/function.hpp"

namespace weir::transforms::sql {

// Those of that name; operators have their sign for a name.
std::span<const function> functions_named(std::string_view name);
// Every name once, in order: for "did you mean".
const std::vector<std::string_view>& function_names();

// Null: there is none. `from` and `to` differ.
const cast* find_cast(type_id from, type_id to);
// How a value is printed: by its cast to `unknown` if it has one, or else by its cast to text. An
// inet is printed as 10.0.0.1, but cast to 10.0.0.1/32.
const cast* find_output(type_id of);
// What numeric(10, 2) or timestamp(3) does to a value of that type behind the cast: a function of
// the value and the numbers; null: the type takes none.
const function* find_modifier(type_id of, std::size_t count);

}  // namespace weir::transforms::sql
