#include "connect/worker/deployment.hpp"

#include <algorithm>

namespace weir::connect::worker {

std::int32_t task_count(const pipeline::component& component) {
    constexpr std::int32_t task_count_max = 1000;
    if (component.kind == pipeline::component_kind::source) return 1;
    return std::clamp(component.tasks, 1, task_count_max);
}

}  // namespace weir::connect::worker
