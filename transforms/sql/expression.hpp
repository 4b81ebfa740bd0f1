// expression: an expression whose names and types are known: what binder.hpp makes of syntax, and
// program.hpp runs. Pure.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "transforms/sql/values/datum.hpp"
#include "transforms/sql/values/function.hpp"
#include "transforms/sql/values/type.hpp"

namespace weir::transforms::sql {

class derived_value;

enum class expression_kind : std::uint8_t {
    constant,
    column,  // index: of the row
    derived,
    call,  // of `function`
    cast,  // by `run`; null: the datum stays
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
    array,
    // Argument 1 over a row that holds only argument 0. If argument 1 fails, `constant`.
    attempt
};

struct expression {
    expression_kind kind = expression_kind::constant;
    struct type type = unknown_type;
    int at = -1;     // where it begins in the statement
    datum constant;  // what it views lives as long as the binder's memory
    std::uint32_t index = 0;
    const struct function* function = nullptr;
    call_function run = nullptr;
    bool is_all = false;
    bool fails = false;  // whatever the row is
    // The type follows from a guess about a dynamic value, as numeric does in `a - b`.
    bool is_type_guessed = false;
    bool is_row = false;  // a whole row, written as the name of its table
    std::vector<expression> arguments;
    std::shared_ptr<derived_value> derived;
    std::span<const datum> members;  // all names that this object can have; empty: not known

    bool has_open_type() const { return is_type_guessed || type.id == type_id::dynamic; }
    bool is_constant() const { return kind == expression_kind::constant; }
    // A dynamic one may turn out to be a member that has the name of its table.
    bool is_certain_row() const { return is_row && !type.is_dynamic(); }
    // A constant text that is not null.
    bool is_literal_text() const {
        return is_constant() && !constant.is_null && (type == unknown_type || type == text_type);
    }
};

expression constant_expression(type is, int at, const datum& value);
expression derived_expression(type is, int at, std::shared_ptr<derived_value> value);
expression expression_over(expression_kind kind, type is, int at,
                           std::vector<expression> arguments);
// The value of a constant text, or the items of a constant array of text; otherwise empty.
std::span<const datum> literal_texts(const expression& of);
// An initializer list would copy the trees.
std::vector<expression> list_of(expression&& only);
std::vector<expression> list_of(expression&& first, expression&& second);

// The names and values, in turn, of a whole row that has only named columns; otherwise empty.
std::span<const expression> row_pairs(const expression& of);

// The columns of the row that they read, also through derived values; in order, each once.
std::vector<std::uint32_t> columns_read(std::span<const expression> of);

}  // namespace weir::transforms::sql
