// aggregate_function: one aggregate of a GROUP BY, over values that are added and removed. Counts
// and sums are kept with the group. Where a removal needs the other values, they are stored in
// order, under keys that begin with the group's. Pure.
#pragma once

#include "transforms/views/operators/row_operator.hpp"
#include "transforms/views/state/running_sum.hpp"

namespace weir::transforms::views {

// Its state for one group.
struct aggregate_cell {
    std::int64_t count = 0;
    running_sum* sum = nullptr;
    datum* first = nullptr;  // of a stream, whose values are never removed
};

// Owns what cells point to.
struct cell_memory {
    data::arena& values;
    std::deque<running_sum> sums = {};
};

class aggregate_function {
  public:
    aggregate_function(run_context& in, const plan_node& node, std::size_t number);

    bool stores_values() const;
    // Without `from`, the cell of an empty group. It views the reader's bytes.
    aggregate_cell read(value_reader* from, cell_memory& memory) const;
    void write(const aggregate_cell& cell, std::string& to) const;
    // A deferred error that it would read in the current row; null if there is none.
    const datum* failed_input() const;
    // Adds or removes the current row.
    void add(std::string_view group, aggregate_cell& cell, std::int64_t weight,
             cell_memory& memory);
    // Sets the slot of the result.
    result<void> finish(std::string_view group, const aggregate_cell& cell);

  private:
    void begin_values(std::string_view group);
    void add_distinct(std::string_view group, aggregate_cell& cell, std::int64_t weight);
    void add_value(aggregate_cell& cell, const datum& value, std::int64_t weight);
    bool collect(sql::call_context& context, datum& into);

    run_context& in_;
    const aggregate_plan& plan_;
    std::int64_t number_;
    value_type type_;  // of the first argument
    bool keeps_first_;
    bool tracks_spellings_;
    std::string key_;
};

}  // namespace weir::transforms::views
