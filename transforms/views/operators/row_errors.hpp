// row_errors: the rows that cannot be computed, counted like any other rows. An error that appears
// and disappears between two cuts is never reported. Pure; all its state is in the store.
#pragma once

#include "transforms/views/operators/run_context.hpp"

namespace weir::transforms::views {

class row_errors {
  public:
    struct change {
        std::int64_t weight = 0;
        std::int64_t expiry_us = 0;  // from this watermark on, the row cannot be removed
    };

    explicit row_errors(run_context& in) : in_(in) {}

    void add(const data::row_error& error, change by);
    // One of the current errors, with its row's key in the text.
    std::optional<data::stream_problem> first();
    // Passes on those that were not there at the last report.
    void report(data::result_listener& to);
    // For a rebuild. Errors that it finds again are not reported again.
    void clear();

  private:
    data::row_error read(const data::state_entry& entry);

    run_context& in_;
};

}  // namespace weir::transforms::views
