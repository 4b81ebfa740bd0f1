// field_lists: finds an item of field.exclude.list or field.include.list that misses the column or
// the topic that it is meant for, so that the sink would write what it should leave out. Pure.
#pragma once

#include "connectors/postgres/sink/outline.hpp"

namespace weir::connectors::postgres {

// Why the sink must not write a row; empty if it may. See cdc::exclusion_check.
std::string find_misspelt_exclusion(const table_outline& outline, const sink_options& options,
                                    const std::string& topic, bool is_first_row);

// The same if an item has a pattern, the name of the table, or its parent's topic.
std::string find_misplaced_item(const table_outline& outline, const sink_options& options,
                                const std::string& topic);

}  // namespace weir::connectors::postgres
