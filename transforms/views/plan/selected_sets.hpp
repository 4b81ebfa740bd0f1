// selected_sets: where Postgres expands a function that returns rows in a select list. It does so
// as late as it can: before the first clause that reads the function's value. Pure.
#pragma once

#include "transforms/sql/binding/from_scope.hpp"

namespace weir::transforms::views {

struct set_place {
    enum class stage : std::uint8_t { after_where, after_groups, after_ranking, after_distinct_on };

    stage when = stage::after_where;
    // It follows ORDER BY, so LIMIT takes its rows in the order in which it yields them.
    bool keeps_order = false;
};

bool is_set_call(const sql::syntax_node& node);
// The select list has no * any more.
set_place place_of_sets(const sql::select_statement& select, sql::from_scope& names);

}  // namespace weir::transforms::views
