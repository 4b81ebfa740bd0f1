// stateless: the operators that handle each row by itself. Pure.
#pragma once

#include "transforms/views/operators/row_operator.hpp"

namespace weir::transforms::views {

// Its owner sets the row, and pushes it.
operator_pointer make_scan(const operator_setup& setup);
operator_pointer make_one_row(const operator_setup& setup);
// Also for a filter and a UNION ALL.
operator_pointer make_compute(const operator_setup& setup);
operator_pointer make_expand(const operator_setup& setup);

// Holds the rows of an event back until all its expressions have succeeded, so that a bad record
// changes no state. `setup.node` yields the rows.
class event_gate final : public row_operator {
  public:
    using row_operator::row_operator;
    void push(std::int64_t weight, std::size_t side) override;
    const datum* failed_input(std::size_t side) const override;
    bool discards(std::size_t side, bool checks_nulls) override;
    // Passes the rows on, unless the event has an error.
    void release();

  private:
    std::vector<datum> cells_;
    std::vector<std::int64_t> weights_;
};

}  // namespace weir::transforms::views
