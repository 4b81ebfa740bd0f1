#include "connect/worker/view/partitioned_inputs.hpp"

#include <algorithm>

#include "base/log.hpp"
#include "connect/worker/cuts/partition_records.hpp"

namespace weir::connect::worker {
namespace {

// The names that the SQL has, of the inputs that a source with cuts may write.
core::topic_list candidates_of(const pipeline::component& view) {
    core::topic_list out;
    for (const auto& [table, topics] : view.stream.partitions)
        core::add_topic(out, table);
    for (const auto& each : view.input_sources) {
        const auto has_it = [&](const auto& list) {
            return std::ranges::binary_search(list.second, each.topic);
        };
        if (each.has_cuts && std::ranges::none_of(view.stream.partitions, has_it))
            core::add_topic(out, each.topic);
    }
    return out;
}

std::expected<core::partition_lists, run_end> find_partitions(const task_setup& setup,
                                                              cut_input& cluster) {
    auto tables = candidates_of(*setup.component);
    core::partition_lists out;
    if (tables.empty()) return out;
    if (auto connected = cluster.connect(); !connected) return std::unexpected(connected.error());
    const auto topics = cluster.list_topics();
    const auto ends = topics
                          ? cluster.query(partitions_named(*topics, tables), cut_input::bound::high)
                          : std::nullopt;
    if (!ends) return std::unexpected(may_heal("the cluster does not describe the input topics"));
    for (const auto& [partition, end] : *ends) {
        if (end > 0) std::erase(tables, partition.first);
    }
    const bool has_cuts =
        std::ranges::count(*topics, core::cuts_topic, &kafka::topic_info::name) > 0;
    if (tables.empty() || !has_cuts) return out;
    core::partition_listing listing;
    const auto visit = [&](const kafka::message& each) {
        if (each.key && each.value)
            listing.take(base::as_text(*each.key), base::as_text(*each.value));
        return true;
    };
    const auto scanned = scan_cuts(setup, cluster, visit);
    if (!scanned && !scanned.error().is_denied) return std::unexpected(scanned.error());
    out = listing.lists();
    std::erase_if(out, [&](const auto& each) {
        return each.second.empty() || !std::ranges::binary_search(tables, each.first);
    });
    return out;
}

// Replaces each item that names a partitioned table by one for each partition.
template <class Item, class Name>
void expand(std::vector<Item>& items, const core::partition_lists& lists, Name name_of) {
    for (auto& item : std::exchange(items, {})) {
        const std::vector<std::string> itself = {std::invoke(name_of, item)};
        const auto found = lists.find(itself.front());
        for (const auto& topic : found == lists.end() ? itself : found->second)
            std::invoke(name_of, items.emplace_back(item)) = topic;
    }
}

}  // namespace

std::expected<task_setup, run_end> with_partitions(const task_setup& setup) {
    cut_input cluster(setup, {});
    auto lists = find_partitions(setup, cluster);
    if (!lists) return std::unexpected(lists.error());
    if (lists->empty()) return setup;
    auto view = std::make_shared<pipeline::component>(*setup.component);
    expand(view->from, *lists, std::identity());
    expand(view->routes, *lists, &data::stream_route::from);
    expand(view->input_sources, *lists, &pipeline::input_source::topic);
    view->stream.partitions = std::move(*lists);
    auto out = setup;
    out.component = std::move(view);
    return out;
}

read_result check_partitions(const task_setup& setup, cut_input& cluster) {
    const auto lists = find_partitions(setup, cluster);
    if (!lists) return std::unexpected(lists.error());
    if (*lists == setup.component->stream.partitions) return {};
    base::log_info("{}: the partitions of its tables have changed", task_name(setup));
    return std::unexpected(run_end{.reason = {}, .backoff_ms = idle_poll.count()});
}

}  // namespace weir::connect::worker
