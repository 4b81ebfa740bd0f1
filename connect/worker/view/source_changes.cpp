#include "connect/worker/view/source_changes.hpp"

#include <algorithm>

#include "connect/stores/position_json.hpp"
#include "connect/worker/cuts/partition_records.hpp"

namespace weir::connect::worker {

void source_changes::update(const task_setup& setup, cut_input& cluster,
                            const std::vector<kafka::topic_info>& topics) {
    const auto topic = std::ranges::find(topics, stores::positions_topic, &kafka::topic_info::name);
    if (topic == topics.end()) return;
    for (const auto each : topic->partitions) {
        const core::partition_name partition(topic->name, each);
        const auto range = offsets_of(cluster, partition);
        if (!range) return;
        auto& next = next_offsets_[partition];
        if (next > range->end) next = 0;  // the topic was created again
        if (next == range->end) continue;
        const auto visit = [&](const kafka::message& message) {
            take(message);
            next = message.offset + 1;
            return true;
        };
        if (!scan_records(setup, cluster, {partition, next, range->end, 0}, visit)) return;
    }
    make_lists();
}

void source_changes::take(const kafka::message& position) {
    const auto key =
        stores::read_position_key(base::as_text(position.key.value_or(base::bytes_view())));
    if (!key) return;
    auto& into = sources_[key->component];
    if (position.value) {
        into.first_ms = std::min(into.first_ms, position.timestamp_ms);
        into.last_ms = std::max(into.last_ms, position.timestamp_ms);
    }
    if (!key->partition.starts_with(core::ledger_partition_prefix)) return;
    into.is_parsed = false;
    if (position.value) {
        into.stored[key->partition] = base::as_text(*position.value);
    } else {
        into.stored.erase(key->partition);
    }
}

// A removed source keeps its positions.
bool source_changes::is_replaced(const source& writer, const std::string& topic) const {
    return std::ranges::any_of(sources_, [&](const auto& each) {
        const auto& other = each.second;
        return other.first_ms > writer.last_ms && std::ranges::binary_search(other.topics, topic);
    });
}

void source_changes::make_lists() {
    for (auto& [name, each] : sources_) {
        if (std::exchange(each.is_parsed, true)) continue;
        auto stored = each.stored;
        each.tables = core::table_topics::take_from(stored);
        each.topics.clear();
        for (const auto& route : each.tables.routes(false))
            core::add_topic(each.topics, route.topic);
    }
    lists_.clear();
    for (const auto& [name, each] : sources_) {
        const auto& changes = each.tables.changes();
        if (changes.empty()) continue;
        auto& into = lists_[source_transactional_id(name)];
        for (const auto& route : each.tables.routes(false)) {
            const auto found = changes.find(route.name);
            if (found == changes.end() || is_replaced(each, route.topic)) continue;
            core::add_topic(into.changed, route.topic);
            if (found->second) core::add_topic(into.deleted, route.topic);
        }
    }
}

}  // namespace weir::connect::worker
