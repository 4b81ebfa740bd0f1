// reload_headers: the record headers with which a source marks a new snapshot of a table. Their
// value is the topic, as the connector names it.
#pragma once

#include <string_view>

namespace weir::connect::data {

// On the truncate event, if the table's rows have keys. The event itself has none.
inline constexpr std::string_view keyed_rows_header = "__weir.keyed";
// On the first row after that event, for readers whose transforms drop truncates. A sink of rows
// also gets it on an empty record in place of the dropped event, with the topic after its routers.
inline constexpr std::string_view first_row_header = "__weir.reloaded";
// On each row of a back-fill with a condition.
inline constexpr std::string_view partial_load_header = "__weir.partial";

}  // namespace weir::connect::data
