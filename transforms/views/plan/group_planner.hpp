// group_planner: GROUP BY and the aggregates of one select, as a node of the plan. Pure.
#pragma once

#include <map>

#include "transforms/views/plan/select_tree.hpp"

namespace weir::transforms::views {

// The expression that an item of GROUP BY stands for.
result<const sql::syntax_node*> written_key(const sql::syntax_node& item,
                                            const sql::select_statement& select,
                                            sql::from_scope& names);

// Computes its arguments at the tree's target. The result has no slot yet.
result<aggregate_plan> plan_aggregate(select_tree& tree, sql::aggregate_use use);
// An aggregate that the planner needs itself. Returns the slot of its result.
slot add_aggregate(plan& in, plan_node& node, std::string_view name, slots arguments);

class group_planner final : public sql::group_binder {
  public:
    // Adds the node above the root.
    group_planner(select_tree& tree, const sql::select_statement& select);
    result<void> add_keys();
    plan_node& node() const { return node_; }

  private:
    result<expression> place_key(const expression& key) override;
    result<expression> place_aggregate(sql::aggregate_use use) override;
    bool allows_ungrouped(const expression& column) override;
    result<expression> bind_group_subquery(const sql::syntax_node& of) override;
    std::optional<result<expression>> replaced(const sql::syntax_node& of) override;
    result<slot> add_written_key(const sql::syntax_node& item);
    result<void> add_sets();
    slot grouped_slot(slot wanted);
    result<expression> bind_grouping(const sql::syntax_node& call);
    slot add_set_number(std::vector<std::int64_t> values);
    bool is_grouped_by_key(const plan_node& scan) const;

    select_tree& tree_;
    const sql::select_statement& select_;
    plan_node& node_;
    plan_node* sets_ = nullptr;  // the node below it, if there are grouping sets
    plan_node** rows_;           // the input of both
    bool is_in_set_ = false;     // the keys that are added now are not in all sets
    slot last_key_ = no_slot;
    std::map<slot, const sql::syntax_node*> written_keys_;
};

}  // namespace weir::transforms::views
