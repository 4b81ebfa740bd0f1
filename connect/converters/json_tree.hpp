// json_tree: converts a typed value to the tree that json_reader would make of its JSON, with raw
// numbers. SQL and sinks thus treat Avro like JSON, without writing and parsing a text. Pure.
#pragma once

#include "connect/data/value.hpp"

namespace weir::connect::converters {

// Views `typed`, its schema and `memory`.
data::value json_tree_of(const data::value& typed, data::arena& memory);

}  // namespace weir::connect::converters
