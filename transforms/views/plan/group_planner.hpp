// group_planner: GROUP BY and the aggregates of one select, as a node of the plan. Pure.
#pragma once

#include "transforms/views/plan/select_tree.hpp"

namespace weir::transforms::views {

// The expression that an item of GROUP BY stands for.
result<const sql::syntax_node*> written_key(const sql::syntax_node& item,
                                            const sql::select_statement& select,
                                            sql::from_scope& names);

class group_planner final : public sql::group_binder {
  public:
    // Adds the node above the root.
    group_planner(select_tree& tree, const sql::select_statement& select);
    result<void> add_keys();

  private:
    result<expression> place_key(const expression& key) override;
    result<expression> place_aggregate(sql::aggregate_use use) override;
    bool allows_ungrouped(const expression& column) override;
    result<expression> bind_group_subquery(const sql::syntax_node& of) override;
    std::optional<result<expression>> replaced(const sql::syntax_node& of) override;
    bool is_grouped_by_key(const plan_node& scan) const;

    select_tree& tree_;
    const sql::select_statement& select_;
    plan_node& node_;
};

}  // namespace weir::transforms::views
