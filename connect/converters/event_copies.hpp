// event_copies: recognizes the members that a step such as Flatten or ExtractNewRecordState has
// copied from a change event, so that they keep their types. Pure.
#pragma once

#include "connect/converters/row_converter.hpp"

namespace weir::connect::converters {

// Adds each member of `row` that is named like "after_price" or "__before.price", and the names
// that the omitted columns would have there.
void add_column_copies(const data::row_types& types, const data::value& row, field_renames& into);
// For a member such as "__source_ts_ms" or "op"; untyped for any other.
data::encoding envelope_encoding(std::string_view name, const data::value& value);

}  // namespace weir::connect::converters
