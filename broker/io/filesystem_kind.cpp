#include "broker/io/filesystem_kind.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/text/numbers.hpp"

namespace weir::broker::io {
namespace {

// As linux/magic.h has them.
constexpr std::uint64_t ext_magic = 0xEF53;  // ext2, ext3 and ext4
constexpr std::uint64_t xfs_magic = 0x58465342;
constexpr std::uint64_t btrfs_magic = 0x9123683E;
constexpr std::uint64_t f2fs_magic = 0xF2F52010;
constexpr std::array trusted = {ext_magic, xfs_magic, btrfs_magic, f2fs_magic};

constexpr std::pair first_that_reports = {5, 17};

// "5.17" in "5.17.0-rc3"; 0.0 when there is no such number.
std::pair<int, int> version_of(std::string_view release) {
    const auto major = base::take_number<int>(release);
    if (!major || !release.starts_with('.')) return {0, 0};
    release.remove_prefix(1);
    const auto minor = base::take_number<int>(release);
    return minor ? std::pair(*major, *minor) : std::pair(0, 0);
}

}  // namespace

bool syncfs_reports_errors(std::uint64_t type, std::string_view kernel) {
    return std::ranges::find(trusted, type) != trusted.end() &&
           version_of(kernel) >= first_that_reports;
}

}  // namespace weir::broker::io
