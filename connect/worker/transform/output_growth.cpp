#include "connect/worker/transform/output_growth.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "connect/worker/topics/table_records.hpp"
#include "connect/worker/transform/partition_growth.hpp"
#include "connect/worker/transform/view_state.hpp"

namespace weir::connect::worker {
namespace {

std::size_t count_partitions(const std::vector<kafka::topic_info>& topics) {
    std::size_t out = 0;
    for (const auto& each : topics)
        out += each.partitions.size();
    return out;
}

}  // namespace

std::vector<kafka::topic_info> output_growth::partitioned(const topic_ids& outputs) const {
    std::vector<kafka::topic_info> out;
    const auto listing = feeds_a_table(setup_) ? setup_.topics->latest() : nullptr;
    if (!listing) return out;
    std::ranges::copy_if(listing->topics, std::back_inserter(out), [&](const auto& each) {
        return each.partitions.size() > 1 && outputs.contains(each.name);
    });
    return out;
}

bool output_growth::has_more_partitions(const topic_ids& outputs) const {
    return count_partitions(partitioned(outputs)) > partition_count_;
}

std::expected<std::string, run_end> output_growth::find_problem(const topic_ids& outputs) {
    const auto topics = partitioned(outputs);
    partition_count_ = count_partitions(topics);
    if (topics.empty()) return "";
    cut_input cluster(setup_, {});
    if (auto connected = cluster.connect(); !connected) return std::unexpected(connected.error());
    partition_growth growth(setup_);
    for (const auto& each : topics) {
        const auto has_grown = growth.has_grown(cluster, each);
        if (!has_grown && !is_lasting(has_grown.error())) return std::unexpected(has_grown.error());
        if (!has_grown.value_or(false)) continue;
        return fmt::format(
            "the topic {} has gained partitions, so a reader that lags or starts anew may take a "
            "row's old record for the newest; if retention has removed records of the input, run "
            "`weir snapshot`; then set `partitions` to the new number, stop the transform, delete "
            "the topic, run {}, and reset its readers",
            each.name, reset_command(setup_));
    }
    return "";
}

}  // namespace weir::connect::worker
