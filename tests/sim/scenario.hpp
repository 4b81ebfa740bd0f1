// scenario: one run. The seed chooses the cluster, its settings, the workloads and the faults.
#pragma once

#include <cstdint>

namespace weir::sim {

// Ends the process: with status 0 after it has stored the trace, or with 1 after it has printed
// the violation. A run never frees its killed nodes, so each run needs its own process.
[[noreturn]] void run_scenario(std::uint64_t seed, bool tells_story, std::uint64_t& trace);

}  // namespace weir::sim
