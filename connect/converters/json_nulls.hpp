// json_nulls: finds the jsonb columns of a record that hold JSON's null. Pure.
#pragma once

#include "connect/converters/decoded_record.hpp"

namespace weir::connect::converters {

// Marks them in the rows of `record`. `tree` was parsed from its value, and the caller owns it.
void mark_json_nulls(const decoded_record& record, const data::value& tree);
// The same for the key of a view's row, which has no types. `key` was parsed from `text`.
void mark_json_nulls_of_key(std::string_view text, const data::value& key);

}  // namespace weir::connect::converters
