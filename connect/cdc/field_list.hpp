// field_list: the entries of field.exclude.list, which are COLUMN or TOPIC:COLUMN. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace weir::connect::cdc {

// The columns that the entry names in this topic. The list also has the names that a source gives
// them for Avro, so that a column stays excluded when that begins.
std::vector<std::string> columns_named_by(std::string_view entry, std::string_view topic);

}  // namespace weir::connect::cdc
