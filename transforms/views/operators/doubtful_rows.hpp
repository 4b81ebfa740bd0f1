// doubtful_rows: the rows of a join's right side that may or may not match, because a condition or
// a later part of their key has failed. They join nothing. Each raises its error once for every
// left row that has the known part of its key. Pure; its keys lie among those of the join.
#pragma once

#include <functional>

#include "transforms/views/operators/row_operator.hpp"

namespace weir::transforms::views {

class doubtful_rows {
  public:
    // Is called with a deferred error and the number of pairs that have it.
    using raiser = std::function<void(const datum&, std::int64_t)>;

    doubtful_rows(run_context& in, const plan_node& join, std::string_view prefix, raiser raise);

    // The current row is a right one. `key` is the join's prefix with the row's window.
    void add(const datum& error, std::int64_t weight, std::string key);
    // The same for a left row without nulls in its key.
    void meet(std::int64_t weight, std::string key);
    bool may_exist() const { return may_exist_; }

  private:
    run_context& in_;
    const join_plan& join_;
    std::string count_key_;
    raiser raise_;
    bool may_exist_;
};

}  // namespace weir::transforms::views
