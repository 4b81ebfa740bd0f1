// join_relation: chooses how a join runs, and derives what it yields. Pure.
#pragma once

#include "transforms/views/plan/plan.hpp"

namespace weir::transforms::views {

result<void> derive_join(plan& in, plan_node*& place);

}  // namespace weir::transforms::views
