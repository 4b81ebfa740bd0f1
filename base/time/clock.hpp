// clock: the machine's clocks as numbers. Pure code receives the time as an argument instead, and
// the broker's shards use broker/io/clock.hpp, which the simulation replaces.
#pragma once

#include <cstdint>

namespace weir::base {

// Since 1970.
std::int64_t wall_ms();
std::int64_t wall_us();
// Since an arbitrary moment; never decreases.
std::int64_t steady_ms();
std::int64_t steady_us();

}  // namespace weir::base
