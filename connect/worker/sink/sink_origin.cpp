#include "connect/worker/sink/sink_origin.hpp"

#include <algorithm>

#include "connect/worker/core/commit_mark.hpp"
#include "connect/worker/topics/group_offsets.hpp"
#include "connect/worker/topics/topic_watch.hpp"

namespace weir::connect::worker {

bool shows_earlier_release(const std::vector<kafka::group_offset>& committed) {
    return std::ranges::any_of(committed, [](const auto& each) { return each.offset >= 0; }) &&
           std::ranges::none_of(committed, core::has_origin_mark, &kafka::group_offset::metadata);
}

std::expected<sink_origin, std::string> find_origin(const task_setup& setup,
                                                    std::optional<bool> began_earlier) {
    sink_origin out{.cluster_id = setup.options->cluster_id,
                    .began_earlier = began_earlier.value_or(false)};
    if (began_earlier && !out.cluster_id.empty()) return out;
    const auto listing = setup.topics->list([&] { return setup.control->is_ending(); });
    if (!listing) return std::unexpected(std::string());
    if (listing->error) return std::unexpected(offsets_problem(setup, *listing->error));
    if (out.cluster_id.empty()) out.cluster_id = listing->cluster_id;
    if (began_earlier) return out;
    const auto committed = group_offsets_reader(*setup.options).read(setup, listing->topics);
    if (!committed) return std::unexpected(offsets_problem(setup, committed.error()));
    out.began_earlier = shows_earlier_release(*committed);
    return out;
}

}  // namespace weir::connect::worker
