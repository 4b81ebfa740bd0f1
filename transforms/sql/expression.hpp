// expression: an expression whose names and types are known: what binder.hpp makes of syntax, and
// program.hpp runs. Pure.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "transforms/sql/datum.hpp"
#include "transforms/sql/function.hpp"
#include "transforms/sql/type.hpp"

namespace weir::transforms::sql {

enum class expression_kind : std::uint8_t {
    constant,
    column,  // index: of the row
    call,    // of `function`
    cast,    // by `run`; null: the datum stays
    logic_and,
    logic_or,
    logic_not,
    is_null,
    is_true,      // IS TRUE; the others are made of it
    is_distinct,  // by `function`, which is =
    coalesce,
    case_when,  // when, then, ..., else
    null_if,    // by `function`, which is =, over arguments 1 and 2; the result is argument 0
    any_of,     // by `function`: a value and an array; is_all: for all of them
    in_list,    // by `function`: a value and the items
    array
};

struct expression {
    expression_kind kind = expression_kind::constant;
    struct type type = unknown_type;
    int at = -1;     // where it begins in the statement
    datum constant;  // what it views lives as long as the binder's memory
    std::uint32_t index = 0;
    const function* function = nullptr;
    call_function run = nullptr;
    bool is_all = false;
    bool fails = false;  // whatever the row is
    // The type follows from a guess about a dynamic value, as numeric does in `a - b`.
    bool is_type_guessed = false;
    std::vector<expression> arguments;

    bool has_open_type() const { return is_type_guessed || type.id == type_id::dynamic; }
    bool is_constant() const { return kind == expression_kind::constant; }
};

}  // namespace weir::transforms::sql
