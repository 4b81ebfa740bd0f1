#include "base/memory.hpp"

#include <malloc.h>
#include <sys/resource.h>

#include <fstream>

#include "base/text/numbers.hpp"

namespace weir::base {
namespace {

// Nothing if the file is missing or says "max".
std::optional<std::uint64_t> read_limit(const std::string& path) {
    std::string text;
    std::ifstream(path) >> text;
    return parse_number<std::uint64_t>(text);
}

}  // namespace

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

std::optional<std::uint64_t> cgroup_memory_limit(const std::string& root) {
    std::optional<std::uint64_t> lowest;
    std::ifstream groups(root + "/proc/self/cgroup");
    // A line is ID:CONTROLLERS:PATH. Version 2 names no controllers.
    for (std::string line; std::getline(groups, line);) {
        const bool is_version_2 = line.starts_with("0::/");
        if (!is_version_2 && !line.contains(":memory:/")) continue;
        const auto mount = root + (is_version_2 ? "/sys/fs/cgroup" : "/sys/fs/cgroup/memory");
        const auto* file = is_version_2 ? "/memory.max" : "/memory.limit_in_bytes";
        // In a container, the mount point itself may be the process's group.
        for (auto group = line.substr(line.find('/'));; group.erase(group.rfind('/'))) {
            const auto limit = read_limit(std::string(mount).append(group).append(file));
            if (limit && (!lowest || *limit < *lowest)) lowest = limit;
            if (group.empty()) break;
        }
    }
    return lowest;
}

}  // namespace weir::base
