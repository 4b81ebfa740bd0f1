// outer_values: the columns of enclosing selects that a subquery reads. Each gets a slot of the
// subquery's own, a parameter. correlation.hpp decides where their values come from. Pure.
#pragma once

#include <functional>

#include "transforms/views/plan/plan.hpp"

namespace weir::transforms::views {

class outer_values {
  public:
    // The nodes that the plan has so far belong to enclosing selects.
    explicit outer_values(plan& in) : all_(&in), first_node_(in.nodes.size()) {}

    bool is_outer(slot wanted) const;
    bool is_parameter(slot wanted) const;
    bool is_read_by(const expression& value) const;
    bool is_read_by(const plan_node& node) const;
    bool is_read_within(const plan_node& tree) const;
    bool is_empty() const { return leaf_ == nullptr; }

    // Replace outer columns by parameters, and back. False if a compiled part reads one.
    bool take(expression& value);
    bool give_back(expression& value) const;
    // The node that assigns the parameters. It is not in the tree yet.
    plan_node& leaf(int at);

  private:
    slot parameter_for(slot outer, int at);

    plan* all_;
    std::size_t first_node_;
    plan_node* leaf_ = nullptr;
};

// False if a compiled part reads a slot that would be replaced.
bool replace_slots(expression& value, const std::function<slot(slot)>& replacement);
std::unexpected<sql::problem> refuse_correlation(int at, std::string_view where);

}  // namespace weir::transforms::views
