// stack_room: how much of this thread's stack is left. A statement at the limit of nesting needs
// about 1 MiB; on a smaller stack it is refused earlier.
#pragma once

#include <cstddef>

namespace weir::transforms::sql {

// Without a reserve for the calls that do not recurse. Very large if the stack is not known.
std::size_t stack_room_bytes();

}  // namespace weir::transforms::sql
