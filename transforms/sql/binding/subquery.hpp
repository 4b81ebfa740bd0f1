// subquery: a select that runs for one record, over the functions in its FROM. Pure; one thread at
// a time.
#pragma once

#include "transforms/sql/binding/result_rows.hpp"
#include "transforms/sql/row_steps.hpp"

namespace weir::transforms::sql {

class subquery final : public derived_value {
  public:
    // `form` is scalar_select, exists, or array_select for an array with the cells of all rows.
    subquery(node_kind form, std::size_t& row_count) : from(row_count), form_(form) {
        is_known = false;
    }

    row_steps from;
    std::unique_ptr<result_rows> rows;

  private:
    bool compute(std::span<const datum> row, call_context& in) override;
    bool keep(std::span<const datum> cells, call_context& in);

    node_kind form_;
    std::size_t count_ = 0;
    std::vector<datum> cells_;
};

}  // namespace weir::transforms::sql
