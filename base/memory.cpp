#include "base/memory.hpp"

#include <malloc.h>
#include <sys/resource.h>

namespace weir::base {

void keep_memory_small() {
    // Below it a block is used again without the system's clearing new pages for it: requests of
    // one megabyte come one after the other.
    constexpr int mapped_from = 2 * 1024 * 1024;
    constexpr int kept_at_the_end = 16 * 1024 * 1024;
    ::mallopt(M_MMAP_THRESHOLD, mapped_from);
    ::mallopt(M_TRIM_THRESHOLD, kept_at_the_end);
    // Each arena takes 64 MiB of address space at once, and by default there are 8 for each core.
    constexpr rlim_t address_space_per_arena = rlim_t{1} << 30;
    constexpr rlim_t arenas_max = 64;
    rlimit address_space{};
    if (::getrlimit(RLIMIT_AS, &address_space) != 0) return;
    if (const auto arenas = address_space.rlim_cur / address_space_per_arena; arenas < arenas_max)
        ::mallopt(M_ARENA_MAX, static_cast<int>(arenas) + 1);
}

void give_back_freed_memory() {
    ::malloc_trim(0);
}

}  // namespace weir::base
