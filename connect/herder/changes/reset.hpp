// reset: deletes all that a component has stored, so that its next task starts as a new one. Any
// thread of any node may call it; it blocks. After a failure it can be repeated.
#pragma once

#include "connect/herder/offsets/offsets.hpp"

namespace weir::connect::changes {

// The component must be STOPPED on all live nodes.
offsets::result<void> reset(const offsets::target& of);

}  // namespace weir::connect::changes
