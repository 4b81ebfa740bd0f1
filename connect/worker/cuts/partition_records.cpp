#include "connect/worker/cuts/partition_records.hpp"

#include <algorithm>

#include "connect/worker/topics/group_reader.hpp"

namespace weir::connect::worker {

kafka::scan_access scan_access_of(const task_setup& setup, kafka::consumer& cluster) {
    return {.cluster = cluster,
            .reader = reader_options_of(setup, {}),
            .client = setup.options->consumer};
}

std::expected<kafka::offset_range, run_end> offsets_of(cut_input& cluster,
                                                       const core::partition_name& partition) {
    const cut_input::partitions wanted = {{partition.first, partition.second}};
    const auto first = cluster.query(wanted, cut_input::bound::first);
    const auto end = first ? cluster.query(wanted, cut_input::bound::high) : std::nullopt;
    if (!end) return std::unexpected(may_heal("cannot read the offsets of " + partition.first));
    return kafka::offset_range{core::offset_in(*first, partition),
                               core::offset_in(*end, partition)};
}

read_result scan_records(const task_setup& setup, cut_input& cluster, const record_range& range,
                         const std::function<bool(const kafka::message&)>& visit) {
    const auto stored = offsets_of(cluster, range.from);
    if (!stored) return std::unexpected(stored.error());
    const auto scanned = kafka::scan_partition(
        {.topic = range.from.first,
         .partition = range.from.second,
         .range = {std::max(range.begin, stored->begin), std::min(range.end, stored->end)},
         .is_stopping = [&] { return setup.control->is_ending(); },
         .open_wait_ms = range.open_wait_ms},
        scan_access_of(setup, cluster.cluster()), visit);
    if (scanned) return {};
    if (scanned.error().kind == kafka::scan_errc::stopped) return std::unexpected(asked());
    auto failure = may_heal(scanned.error().text);
    failure.is_denied = scanned.error().kind == kafka::scan_errc::denied;
    return std::unexpected(std::move(failure));
}

read_result scan_cuts(const task_setup& setup, cut_input& cluster,
                      const std::function<bool(const kafka::message&)>& visit) {
    return scan_records(setup, cluster,
                        {.from = {std::string(core::cuts_topic), 0}, .open_wait_ms = 1000}, visit);
}

cut_input::partitions partitions_named(const std::vector<kafka::topic_info>& listed,
                                       const core::topic_list& names) {
    cut_input::partitions out;
    for (const auto& topic : listed) {
        if (!std::ranges::binary_search(names, topic.name)) continue;
        for (const auto each : topic.partitions)
            out.push_back({topic.name, each});
    }
    return out;
}

}  // namespace weir::connect::worker
