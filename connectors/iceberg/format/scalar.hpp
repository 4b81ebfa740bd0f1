// scalar: a value of a column without children, as partitions and bounds need it. Pure.
//
// A cell has such a value as leaf_values::values does, but without the size of a string.
#pragma once

#include <optional>
#include <variant>

#include "connectors/iceberg/format/schema.hpp"

namespace weir::connectors::iceberg {

// Null, or a value that stays the same when its column is promoted. Booleans, dates, times and the
// digits of decimals are integers. Values of one column compare as in Iceberg.
using scalar = std::variant<std::monostate, __int128, double, std::string>;

// The size of a cell; 0 if it varies.
std::size_t fixed_bytes(const column& of);
scalar scalar_of(const column& type, std::string_view cell);
// A text that value_converter reads.
std::string cell_text(const column& type, std::string_view cell);

// The specification's "binary single-value serialization". The value is not null.
std::string single_value(const column& type, const scalar& value);
// The first `count` characters of a string, or bytes of a binary.
std::string_view shortened(const column& type, std::string_view value, std::size_t count);
// A short value that is not below this string or binary; nothing if there is none.
std::optional<std::string> short_upper_bound(const column& type, std::string_view value,
                                             std::size_t count);

}  // namespace weir::connectors::iceberg
