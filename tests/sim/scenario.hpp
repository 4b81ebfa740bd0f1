// scenario: one run, with random faults or from a script.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

namespace weir::sim {

// The seed chooses the cluster, its settings, the workloads and the faults.
// Ends the process: with status 0 after it has stored the trace, or with 1 after it has printed
// the violation. A run never frees its killed nodes, so each run needs its own process.
[[noreturn]] void run_scenario(std::uint64_t seed, bool tells_story, std::uint64_t& trace);

// The same for a fixed sequence of requests and faults, of which the seed decides only the timing.
[[noreturn]] void run_script(std::string_view name, std::uint64_t seed, bool tells_story,
                             std::uint64_t& trace);
std::vector<std::string_view> script_names();

}  // namespace weir::sim
