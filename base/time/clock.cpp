#include "base/time/clock.hpp"

#include <chrono>

namespace weir::base {

using namespace std::chrono_literals;

std::int64_t wall_ms() {
    return wall_us() / 1000;
}

std::int64_t wall_us() {
    return std::chrono::system_clock::now().time_since_epoch() / 1us;
}

std::int64_t steady_ms() {
    return steady_us() / 1000;
}

std::int64_t steady_us() {
    return std::chrono::steady_clock::now().time_since_epoch() / 1us;
}

}  // namespace weir::base
