// column_numbers: finds the attnums of a streamed row's columns. pgoutput sends only their names,
// in attnum order, and the catalog may be newer than the row. Pure.
#pragma once

#include "connectors/postgres/model/table_layout.hpp"

namespace weir::connectors::postgres {

struct catalogue_columns {
    numbered_columns captured = {};         // by attnum; empty if the table is gone
    std::vector<std::int16_t> others = {};  // columns that exist, but are in no event
};

// 0 if there is no such column.
std::int16_t number_of_column(const numbered_columns& columns, const std::string& name);
bool has_number(const numbered_columns& columns, std::int16_t number);

// Sets the numbers of `streamed`. `before` is empty or describes the same relation. Returns false
// if the numbers are uncertain; some may then be 0.
bool number_columns(numbered_columns& streamed, const table_layout& before,
                    const catalogue_columns& now);

}  // namespace weir::connectors::postgres
