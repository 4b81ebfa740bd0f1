// set_function: the functions that return rows, and how a call in FROM or in a select list becomes
// a loop. Pure.
#pragma once

#include <span>
#include <string_view>

#include "transforms/sql/expression.hpp"
#include "transforms/sql/syntax/problem.hpp"
#include "transforms/sql/syntax/syntax.hpp"

namespace weir::transforms::sql {

class from_scope;
struct from_table;
struct row_set;

enum class set_shape : std::uint8_t {
    items,    // one column, named like the function
    values,   // one column, "value"
    arrays,   // one column whose items are arrays themselves
    members,  // "key" and "value"
    records,  // objects, which a column list takes apart
    record    // the same for one object
};

struct set_function {
    std::string_view name;
    std::string_view cells;  // the row of the function table that returns all cells
    set_shape shape = set_shape::items;
};

std::span<const set_function> set_functions();
// Null if `of` is not a call of such a function.
const set_function* set_function_of(const syntax_node& of);

// Adds a loop over `sets` to the scope's steps. `columns` has the type of each of their columns.
// The columns of the result have no names yet.
result<from_table> add_loop(from_scope& names, std::vector<row_set> sets,
                            std::span<const expression> columns, const select_origin& origin);
// Binds a function in FROM. A function that returns a single value yields one row.
result<from_table> bind_function(from_scope& names, const select_origin& origin);
// Turns the calls in the select list into loops, and replaces them by their columns.
result<void> bind_selected_sets(from_scope& names, select_statement& select);

}  // namespace weir::transforms::sql
