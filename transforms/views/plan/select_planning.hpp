// select_planning: a whole select as a tree of operators: FROM, WHERE, groups, a rank, the select
// list, DISTINCT and LIMIT, or a UNION. Pure.
#pragma once

#include "transforms/views/plan/plan.hpp"

namespace weir::transforms::views {

struct planned_select {
    plan_node* root = nullptr;
    // Their values are slots. Hidden columns come last.
    std::vector<sql::table_column> columns = {};
    // Of the others: the same, except that a literal has no type yet, which a UNION decides.
    std::vector<expression> values = {};
};

// `correlated` receives the conditions that read `outer`. Without it, they are refused.
result<planned_select> plan_select(plan& into, sql::select_statement select, sql::from_scope* outer,
                                   std::vector<expression>* correlated = nullptr);

}  // namespace weir::transforms::views
