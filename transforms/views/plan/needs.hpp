// needs: finds, from the top down, the slots that each node must provide and what the statements
// need of each input. Values that nothing reads are neither computed nor stored. Pure.
#pragma once

#include "transforms/views/plan/plan.hpp"

namespace weir::transforms::views {

result<void> derive_needs(plan& in);

// The slots that name the row of an error.
slots error_key(const relation& of);

}  // namespace weir::transforms::views
