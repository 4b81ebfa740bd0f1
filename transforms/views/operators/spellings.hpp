// spellings: values that are equal can be written differently, as 1.0 and 1.00, or the citexts Ann
// and ann. A group shows one spelling until no row has it any more. Only the rows with another
// spelling are counted in the store, so a group with one spelling has no further entries. Pure.
#pragma once

#include "transforms/views/operators/run_context.hpp"

namespace weir::transforms::views {

// Whether equal values of that type can differ in their exact form.
bool has_spellings(sql::type is);

class other_spellings {
  public:
    // Its keys begin with `prefix`. `rows` is the sum of its counts, which the owner stores.
    other_spellings(run_context& in, std::string prefix, std::int64_t& rows)
        : in_(in), prefix_(std::move(prefix)), rows_(rows) {}

    // For rows that do not have the spelling that is shown.
    void add(std::string_view spelling, std::int64_t weight);
    // Removes one spelling with its rows, so that the owner can show it.
    std::string_view take_first(data::arena& memory);

  private:
    run_context& in_;
    std::string prefix_;
    std::int64_t& rows_;
};

}  // namespace weir::transforms::views
