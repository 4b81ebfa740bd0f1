// default_text: the defaults of a record as text, for readers that have stored rows without
// those fields. Pure.
#pragma once

#include "connect/avro/schema.hpp"
#include "connect/data/column_types.hpp"

namespace weir::connect::converters {

// Sets `default_text` in the fields of all records: a literal that SQL casts to the column's
// type, or JSON for a nested value. A field gets none if its default is null or has no literal.
void add_default_texts(avro::schema& schema);

// Like data::types_of(), and `initials` has the fields' defaults as SQL literals or JSON.
data::row_types types_with_initials(const data::schema& schema);

}  // namespace weir::connect::converters
