// resolution: which of several functions of one name a call means, by Postgres's rules: its manual,
// chapter "Type Conversion". Pure.
//
// A value of a record without a schema (`dynamic`) is taken as a quoted literal is: it becomes what
// the others need. Beside a whole number or a numeric it is a numeric, as it may have a fraction.
#pragma once

#include <expected>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "transforms/sql/values/function.hpp"

namespace weir::transforms::sql {

struct resolved_call {
    const function* of = nullptr;
    std::vector<type> arguments;  // what each has to become
    type result;
};

// The error is a sentence, with what the user may have meant.
std::expected<resolved_call, std::string> resolve_call(std::string_view name,
                                                       std::span<const type> arguments,
                                                       bool is_operator);

// The result types of all overloads that accept the arguments, each type once.
std::vector<type> possible_results(std::string_view name, std::span<const type> arguments);

// Whether a value of one type stands where another is needed, without a cast being written.
bool is_coercible(type from, type to, cast_context context = cast_context::implicit);

// The type of CASE, COALESCE, arrays and the like; nothing when the types do not fit.
std::optional<type> common_type(std::span<const type> of);

}  // namespace weir::transforms::sql
