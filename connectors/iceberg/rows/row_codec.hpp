// row_codec: converts between column batches and rows of cells. Pure.
//
// A row has a cell for each top-level column. That of a list, map or struct has the levels and the
// values of each leaf, both after their size. Equal values have equal cells.
#pragma once

#include "connect/cdc/reduction.hpp"
#include "connect/files/table/column_batch.hpp"
#include "connectors/iceberg/format/scalar.hpp"

namespace weir::connectors::iceberg {

namespace data = connect::data;
using connect::cdc::cell_state;
using connect::cdc::sink_cell;
using connect::cdc::sink_row;

inline constexpr sink_cell null_cell = {.is = cell_state::null};

// The cell for the leaves of one nested value that is not null.
sink_cell nested_cell(std::span<const leaf_values> leaves, data::arena& memory);
// Removes the value at the front of leaf_values::values. `bytes` is its fixed size, or 0.
std::string_view take_value(std::string_view& values, std::size_t bytes);

class row_codec {
  public:
    explicit row_codec(std::vector<column> columns);

    const std::vector<column>& columns() const { return columns_; }
    std::size_t first_leaf(std::size_t column) const { return first_leaves_[column]; }
    column_batch empty_batch() const {
        return {.leaves = std::vector<leaf_values>(leaves_.size())};
    }

    // Returns the bytes that it adds. No cell is `unchanged`.
    std::size_t append(sink_row row, column_batch& into) const;
    // The cells of all rows, row by row. They view the batch and `memory`.
    std::span<sink_cell> split(const column_batch& rows, data::arena& memory) const;

  private:
    struct leaf {
        std::size_t value_bytes = 0;
        char present_level = 1;
        bool repeats = false;
    };
    void split_nested(const column_batch& rows, std::size_t column, std::span<sink_cell> cells,
                      data::arena& memory) const;

    std::vector<column> columns_;
    std::vector<leaf> leaves_;
    std::vector<std::size_t> first_leaves_;  // by column, and then their number
};

}  // namespace weir::connectors::iceberg
