#include "connect/worker/sink_origin.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "connect/kafka/offsets.hpp"
#include "connect/worker/group_offsets.hpp"

namespace weir::connect::worker {
namespace {

constexpr milliseconds origin_timeout{2000};

bool shows_earlier_release(const std::vector<kafka::group_offset>& committed) {
    return std::ranges::any_of(committed, [](const auto& each) { return each.offset >= 0; }) &&
           std::ranges::count(committed, origin_mark, &kafka::group_offset::metadata) == 0;
}

}  // namespace

std::expected<sink_origin, std::string> find_origin(const task_setup& setup,
                                                    std::optional<bool> began_earlier) {
    sink_origin out{.cluster_id = setup.options->cluster_id,
                    .began_earlier = began_earlier.value_or(false)};
    if (began_earlier && !out.cluster_id.empty()) return out;
    const auto failed = [&setup](const kafka::client_error& why) {
        return std::unexpected(fmt::format("cannot read offsets from the cluster at {}: {}",
                                           setup.options->bootstrap, why.text));
    };
    const auto client = make_offsets_client(setup);
    if (!client) return failed(client.error());
    const auto committed = input_offsets(**client, *setup.component, origin_timeout);
    if (!committed) return failed(committed.error());
    if (!began_earlier) out.began_earlier = shows_earlier_release(*committed);
    if (out.cluster_id.empty()) out.cluster_id = kafka::cluster_id_of(**client, origin_timeout);
    return out;
}

}  // namespace weir::connect::worker
