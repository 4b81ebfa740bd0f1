// select_planning: a whole select as a tree of operators: FROM, WHERE, groups, window functions,
// the select list, DISTINCT and LIMIT, or a set operation. Pure.
#pragma once

#include "transforms/views/plan/outer_values.hpp"

namespace weir::transforms::views {

struct planned_select {
    plan_node* root = nullptr;
    // Their values are slots. Hidden columns come last.
    std::vector<sql::table_column> columns = {};
    // Of the others: the same, except that a literal has no type yet, which a UNION decides.
    std::vector<expression> values = {};

    // Its own, and then those of the two sides of a set operation.
    std::vector<outer_values> outer = {};
    // Conditions of WHERE that read enclosing selects. They are not in the tree.
    std::vector<expression> correlated = {};
    plan_node* total = nullptr;   // its aggregate without GROUP BY
    plan_node* united = nullptr;  // its UNION ALL, if a side reads enclosing selects

    bool is_correlated() const {
        return !correlated.empty() || !outer.front().is_empty() || united != nullptr;
    }
    bool is_correlated_total() const { return total != nullptr && is_correlated(); }
};

enum class select_use : std::uint8_t {
    whole,
    joined,    // the caller tests the `correlated` conditions
    existence  // the same, and duplicates do not matter
};

result<planned_select> plan_select(plan& into, sql::select_statement select, sql::from_scope* outer,
                                   select_use use = select_use::whole);
result<void> check_columns(const planned_select& of, std::size_t count, int at);
// Aggregates all its rows.
plan_node& add_total(plan& in, planned_select& of, int at);

}  // namespace weir::transforms::views
