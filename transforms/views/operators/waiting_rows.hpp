// waiting_rows: additions that a join has not applied yet. A removal of the same row cancels one,
// so a row that changes many times in a step is joined only in its last form. Removals never wait,
// so they still come before the rows that replace them. Pure.
//
// All joins of a plan share one limit on memory. Above it, additions are applied at once.
#pragma once

#include <map>

#include "transforms/views/operators/run_context.hpp"

namespace weir::transforms::views {

class waiting_rows {
  public:
    waiting_rows(run_context& in, const slots& columns) : in_(in), columns_(columns) {}

    // Takes a change of the current row. Returns the weight that must be applied now.
    std::int64_t absorb(std::int64_t weight);
    // Makes one of the rows the current row, and returns its weight; 0 if none is left. The values
    // are allocated in the context's memory.
    std::int64_t take_first();

  private:
    run_context& in_;
    const slots& columns_;
    std::map<std::string, std::int64_t> weights_;
    std::string row_;
};

}  // namespace weir::transforms::views
