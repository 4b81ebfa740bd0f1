#include "broker/server/health.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <functional>
#include <iterator>
#include <ranges>

namespace weir::broker::server {
namespace {

// A full disk takes thousands of partitions offline, for one reason.
constexpr std::size_t lines_max = 20;

}  // namespace

std::string describe(const log_failures& all) {
    auto found = all;
    // Those that only wait for others come last.
    const auto only_waits = [](const auto& each) { return each.reason.code == ECANCELED; };
    std::ranges::partition(found.partitions, std::not_fn(only_waits));
    std::string text;
    if (!found.metadata_log.empty()) {
        text += fmt::format("the metadata log is offline: {}\n", found.metadata_log);
    }
    const auto shown = std::min(found.partitions.size(), lines_max);
    for (std::size_t at = 0; at < shown; ++at) {
        const auto& each = found.partitions[at];
        const bool is_retried =
            io::is_passing(each.reason) || (each.is_replicated && io::is_io_error(each.reason));
        const char* until = is_retried ? "it is reopened automatically when the cause is resolved"
                                       : "repair the disk, then restart the broker";
        text += fmt::format("partition {} in {} is offline: {}; {}\n", each.directory,
                            found.data_directory, each.reason.message, until);
    }
    const auto left = found.partitions.size() - shown;
    if (left > 0) text += fmt::format("{} more partitions are offline\n", left);
    for (const auto& [directory, at] : found.damaged | std::views::take(lines_max)) {
        text += fmt::format("partition {} in {} is damaged at offset {}, and not yet repaired\n",
                            directory, found.data_directory, at);
    }
    return text;
}

}  // namespace weir::broker::server
