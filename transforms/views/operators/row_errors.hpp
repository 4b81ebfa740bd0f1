// row_errors: the rows that cannot be computed, counted like any other rows. An error that appears
// and disappears between two cuts is never reported. Pure; all its state is in the store.
#pragma once

#include "transforms/views/operators/run_context.hpp"

namespace weir::transforms::views {

// Errors are stored by their text, so this one must not change. row_errors rewords it.
inline constexpr std::string_view repeated_key_error =
    "duplicate _key: two rows of the result have the same key";

class row_errors {
  public:
    struct change {
        std::int64_t weight = 0;
        std::int64_t expiry_us = 0;  // from this watermark on, the row cannot be removed
    };

    explicit row_errors(run_context& in) : in_(in) {}

    void add(const data::row_error& error, change by);
    // Whether errors may be deferred. Release 96351ac has left failing rows out at once, so their
    // removals must fail in the same place as long as any of its errors remains.
    bool may_defer();
    // One of the current errors, with its row's key in the text.
    std::optional<data::stream_problem> first();
    // Passes on those that were not there at the last report.
    void report(data::result_listener& to);
    // For a rebuild. Errors that it finds again are not reported again.
    void clear();

  private:
    std::string reason_for_repeated_key(int at) const;
    data::row_error read(const data::state_entry& entry);

    run_context& in_;
};

}  // namespace weir::transforms::views
