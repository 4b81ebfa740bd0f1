// time_bounds: finds the conditions that limit the time between two joined events. Pure.
#pragma once

#include "transforms/views/plan/plan.hpp"

namespace weir::transforms::views {

// low_us <= times[1] - times[0] <= high_us
struct time_bounds {
    std::array<expression, 2> times;
    std::int64_t low_us = 0;
    std::int64_t high_us = 0;
    std::vector<expression> other_conditions = {};
};

std::optional<time_bounds> find_time_bounds(const plan& in, const plan_node& join);

}  // namespace weir::transforms::views
