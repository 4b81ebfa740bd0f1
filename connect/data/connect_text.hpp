// connect_text: bytes and times as Connect's Values.convertToString() writes them. Its Cast and its
// default header converter use that. Pure.
#pragma once

#include "connect/data/arena.hpp"
#include "connect/data/value.hpp"

namespace weir::connect::data {

// A string for bytes, a date, a time or a timestamp. Other values are returned unchanged.
value to_connect_text(const value& of, arena& memory);

}  // namespace weir::connect::data
