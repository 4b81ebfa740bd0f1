// select_tree: the operators of one select while it is bound, with the names that they provide.
// from_planning, subquery_planning and select_planning add to it. Pure.
#pragma once

#include "transforms/views/plan/outer_values.hpp"

namespace weir::transforms::views {

class select_tree final : public sql::topic_subqueries {
  public:
    select_tree(plan& into, sql::from_scope* visible, int level);
    ~select_tree() override;

    // The slot with that value, computed above `*target` unless one has it already.
    result<slot> slot_of(expression value);
    result<slot> slot_of(const sql::syntax_node& written, sql::binder& with);
    // The same for a key that is compared by `use`, which is = or ORDER BY.
    result<slot> compared_slot(const sql::syntax_node& written, sql::binder& with,
                               std::string_view use);
    // Filters the root.
    result<void> add_condition(expression condition);
    result<void> add_join_condition(plan_node& join, expression condition);
    // Takes an expression of a subquery into this select.
    result<void> adopt(expression& value);
    // For syntax that the planner writes itself.
    sql::syntax_node refer_to(expression value);
    // Values that were computed so far cannot be read further up.
    void forget_values() { computed_.clear(); }
    // They can be read only below the aggregate that has this input.
    void move_values(plan_node** input);
    // Refuses what the rows of `source` alone do not determine.
    result<void> check_value(const expression& value, const plan_node& source) const;
    plan_node& add_join(plan_node& right, join_kind kind, int at);
    // Reads the slot, and keeps what the binder knows of its value.
    expression read_like(slot place, const expression& value) const;

    result<expression> bind_topic_subquery(const sql::syntax_node& of) override;
    result<expression> bind_topic_comparison(const sql::syntax_node& of,
                                             sql::binder& with) override;
    bool take_outer(expression& value) override;

    plan& all;
    plan_node* root = nullptr;
    // Where values and subqueries are added: at the root, or below an aggregate.
    plan_node** target = &root;
    outer_values outer;
    // If the join of this subquery can test them: the conditions that read enclosing selects.
    std::vector<expression>* correlated = nullptr;
    bool keeps_outer = false;  // they get no parameters, as while such a condition is bound
    // With GROUP BY: what a subquery above the aggregate reads for a slot; no_slot if it may not.
    std::function<slot(slot)> grouped_slot;

  private:
    struct computed_value {
        expression value;
        slot place;
        plan_node** target;
    };

    sql::topic_subqueries* enclosing_;
    sql::row_steps no_loops_;
    sql::step_builder steps_{.into = no_loops_};
    std::vector<computed_value> computed_;
    plan_node* last_compute_ = nullptr;

  public:
    sql::from_scope names;
    sql::binder plain;
};

}  // namespace weir::transforms::views
