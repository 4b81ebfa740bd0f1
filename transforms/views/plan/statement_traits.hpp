// statement_traits: what the syntax of a statement says before its names are bound. Pure.
#pragma once

#include "transforms/sql/syntax/problem.hpp"
#include "transforms/sql/syntax/syntax.hpp"

namespace weir::transforms::views {

struct statement_traits {
    std::vector<const sql::select_origin*> topics;  // each name once
    bool needs_operators = false;                   // sql::query cannot run it
    bool has_window = false;
    bool is_stateful = false;
    bool follows_clock = false;
    // A call that would give another value when its row is removed, such as now() outside of a
    // comparison.
    const sql::syntax_node* changing_call = nullptr;
    // A call of parse_syslog(), which takes a missing year from the time of an event.
    const sql::syntax_node* dated_call = nullptr;
};

// The result points into the statement.
statement_traits traits_of(const sql::select_statement& statement);

}  // namespace weir::transforms::views
