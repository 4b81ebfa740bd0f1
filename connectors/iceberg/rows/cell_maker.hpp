// cell_maker: makes cells from JSON values, from text, and from cells of another type. Pure.
#pragma once

#include "connect/files/table/shredder.hpp"
#include "connectors/iceberg/rows/row_codec.hpp"

namespace weir::connectors::iceberg {

// The text of each element, or nothing for a null. The elements have no children.
std::vector<std::optional<std::string>> element_texts(const column& list, std::string_view cell);

class cell_maker {
  public:
    // The plan begins at leaf 0. The cell is null unless the fit is `exact` or `nearest`.
    value_fit make(const column_plan& plan, const weir_value& value, data::arena& memory,
                   sink_cell& out);
    // The same, but a value that the column cannot tell from others is only `nearest`.
    value_fit make_exact(const column_plan& plan, const weir_value& value, data::arena& memory,
                         sink_cell& out);
    // The same for a cell of another type, by way of its text. A struct or map does not convert.
    value_fit convert(sink_cell cell, const column& from, const column& to, data::arena& memory,
                      sink_cell& out);
    // The same for Postgres's text.
    value_fit parse(std::string_view text, const column& to, data::arena& memory, sink_cell& out);
    // After another result than `exact`.
    std::string_view why() const { return why_; }

  private:
    shredder shredder_;
    value_converter converter_;
    column_batch nested_;
    std::string flat_;
    std::string_view why_;
};

}  // namespace weir::connectors::iceberg
