// group_binder: binds the expressions after GROUP BY, which read the keys, the results of
// aggregates, and outer values. A subclass says where those are kept. Pure.
#pragma once

#include "transforms/sql/aggregate.hpp"
#include "transforms/sql/binding/binder.hpp"

namespace weir::transforms::sql {

struct bound_order {
    expression by;
    bool is_descending = false;
    bool nulls_first = false;
};

struct aggregate_use {
    aggregate_call call;
    // As accumulator::add() takes them. A percentile has its sorted value, then its fraction.
    std::vector<expression> arguments = {};
    std::optional<expression> filter = {};
    // The order in which the accumulator needs its values. Empty if it does not matter or is open.
    std::vector<bound_order> order = {};
    int at = -1;
};

class group_binder : public binder {
  public:
    group_binder(scope& names, connect::data::arena& constants);
    result<void> add_key(const syntax_node& of);

  protected:
    // Each returns the expression that reads the value of the current group.
    virtual result<expression> place_key(const expression& key) = 0;
    virtual result<expression> place_aggregate(aggregate_use use) = 0;
    // Whether a name that is no key may be read nevertheless. By default it may not.
    virtual bool allows_ungrouped(const expression& column);
    // A subquery outside of keys and aggregates. By default it is refused.
    virtual result<expression> bind_group_subquery(const syntax_node& of);

    std::optional<result<expression>> replaced(const syntax_node& of) override;

  private:
    struct group_value {
        syntax_node written;  // a copy, because the planner replaces parts of the statement
        expression value;
        std::optional<expression> column = {};  // of a key that is a name
    };

    // Like is_same(), but names may have different qualifiers.
    bool matches(const syntax_node& left, const syntax_node& right);
    result<expression> grouped_column(const syntax_node& of);
    result<expression> add_value(const syntax_node& of, result<expression> place, bool is_guessed);
    result<expression> add_aggregate(const syntax_node& of);
    result<expression> place_variance(const aggregate_use& use);
    result<void> convert_arguments(aggregate_use& use);
    result<void> bind_clause(const syntax_node& clause, const syntax_node& call,
                             aggregate_use& use);

    scope& scope_;
    connect::data::arena& constants_;
    binder inner_;  // for expressions over the rows of a group
    std::vector<group_value> values_;
};

// In the select list, ORDER BY or DISTINCT ON.
bool has_aggregates(const select_statement& of);
// The expression that a name or a number in ORDER BY or GROUP BY stands for.
result<const syntax_node*> referred(const syntax_node& of, const select_statement& select,
                                    std::string_view clause);
// LIMIT or OFFSET. `into` keeps its value if the clause is absent or null.
result<void> bind_count(const std::optional<syntax_node>& of, binder& with, std::string_view what,
                        std::int64_t& into);
// Whether both compute the same from the same columns.
bool is_same_value(const expression& left, const expression& right);

}  // namespace weir::transforms::sql
