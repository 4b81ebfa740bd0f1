// select_binding: binds FROM and WHERE of a select, with the selects within them. Pure.
//
// A subquery in FROM is merged into the select around it: its loops and conditions become that
// select's, and each of its columns is computed at most once per row, when it is first read. A
// subquery that groups, sorts, limits or is outer-joined runs by itself, like one in an expression.
//
// Each AND-ed part of WHERE is tested as early as its columns allow, so that a condition on the
// record protects a function in FROM from records that it cannot read.
#pragma once

#include "transforms/sql/binding/from_scope.hpp"

namespace weir::transforms::sql {

// Rewrites the select list for `names`: * is expanded and functions that return rows become loops.
result<void> bind_select(from_scope& names, select_statement& select);

// Adds one item of FROM, with its ON.
result<void> bind_origin(from_scope& names, const select_origin& origin);
// The innermost select whose FROM the subquery `origin` may read.
from_scope* visible_from(from_scope& names, const select_origin& origin);
result<void> rename_columns(const select_origin& origin, from_table& table);
void mark_copies(std::vector<table_column>& columns);
result<void> check_width(std::size_t columns, int at);

// Refuses x.* for an x that has no members.
result<void> check_star(const select_output& of, type is);

}  // namespace weir::transforms::sql
