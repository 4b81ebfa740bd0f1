// frame_function: one window function over the rows of a frame, in memory. Rows enter in order,
// and leave in the same order. Pure.
#pragma once

#include <deque>
#include <map>

#include "transforms/views/operators/run_context.hpp"
#include "transforms/views/state/running_sum.hpp"

namespace weir::transforms::views {

class frame_function {
  public:
    // Unless the frame `slides`, no row leaves it, and it keeps only what later results need.
    frame_function(run_context& in, const aggregate_plan& of, bool slides);

    // Without `from`, the frame is empty.
    void read(value_reader* from);
    // Only if the frame does not slide. Equal bytes give equal results for the rows that follow.
    void write(std::string& to) const;
    // The current row enters or leaves. `peers` is equal for rows that the order does not tell
    // apart.
    void add(std::string_view peers);
    void remove();
    // The value may view this object.
    result<datum> finish();

  private:
    // The ordered and the exact form.
    using ordered_value = std::pair<std::string, std::string>;

    bool takes_row() const;
    ordered_value current_value();
    void add_ranked(std::string_view peers);
    void add_listed();
    datum first_argument(std::string_view row);
    bool collect(sql::call_context& context, datum& into);

    run_context& in_;
    const aggregate_plan& plan_;
    bool slides_;
    value_type type_;  // of the first argument

    std::int64_t count_ = 0;
    std::int64_t rank_ = 0;
    std::string peers_;
    running_sum sum_;
    std::map<ordered_value, std::int64_t> extremes_;
    std::deque<std::string> rows_;  // their arguments
};

}  // namespace weir::transforms::views
