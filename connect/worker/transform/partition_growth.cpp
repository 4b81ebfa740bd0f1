#include "connect/worker/transform/partition_growth.hpp"

#include <algorithm>

#include "base/text/glob.hpp"
#include "base/time/clock.hpp"
#include "connect/kafka/builtin/partitioner.hpp"
#include "connect/kafka/record_views.hpp"
#include "connect/worker/topics/table_records.hpp"
#include "connect/worker/transform/unwrapped_remains.hpp"

namespace weir::connect::worker {
namespace {

// New partitions move at least half of the keys, but many records may have the same key.
constexpr std::int64_t telling_records = 2000;
constexpr std::int64_t misplaced_records_max = 50;
// A writer notices new partitions within a minute.
constexpr std::int64_t restart_pause_ms_min = 90'000;

bool fits_fewer_partitions(const kafka::message& record, std::size_t partition_count) {
    for (auto fewer = static_cast<std::size_t>(record.partition) + 1; fewer < partition_count;
         ++fewer) {
        if (!is_misplaced(record, fewer)) return true;
    }
    return false;
}

bool is_read_as_table(const pipeline::component& transform, std::string_view topic) {
    return std::ranges::any_of(transform.routes, [&](const data::stream_route& each) {
        return !each.is_log && base::glob_matches(each.from, topic);
    });
}

}  // namespace

bool is_misplaced(const kafka::message& record, std::size_t partition_count) {
    const auto count = static_cast<std::int32_t>(partition_count);
    return record.key && kafka::builtin::partition_of_key(*record.key, count) != record.partition;
}

partition_growth::partition_growth(const task_setup& setup) : setup_(setup), avro_(setup) {
    decoder_.set_input(data::stream_input::automatic, avro_.definition().registries);
}

void partition_growth::note_assignment() {
    partitioned_inputs_.clear();
    checked_counts_.clear();
    const auto listing = setup_.topics->latest();
    if (!listing) return;
    for (const auto& each : listing->topics) {
        if (each.partitions.size() > 1 && is_read_as_table(*setup_.component, each.name))
            partitioned_inputs_[each.name] = each;
    }
}

bool partition_growth::watches(const core::partition_name& partition) const {
    if (has_old_records() || !partitioned_inputs_.contains(partition.first)) return false;
    const auto checked = checked_counts_.find(partition);
    return checked == checked_counts_.end() || checked->second < telling_records;
}

read_result partition_growth::check(const kafka::message& record) {
    const auto input = partitioned_inputs_.find(record.topic);
    if (input == partitioned_inputs_.end()) return {};
    ++checked_counts_[{input->first, record.partition}];
    if (!is_misplaced(record, input->second.partitions.size()) || !is_change(record)) return {};
    const auto topic = std::move(partitioned_inputs_.extract(input).mapped());
    cut_input cluster(setup_, {});
    if (auto connected = cluster.connect(); !connected) return connected;
    const auto found = has_grown(cluster, topic);
    if (!found) return std::unexpected(found.error());
    has_old_records_ |= *found;
    return {};
}

bool partition_growth::take_restart() {
    auto& history = *setup_.history;
    const auto now_ms = base::steady_ms();
    if (!has_old_records_ || now_ms < history.growth_restart_at_ms) return false;
    auto& pause_ms = history.growth_restart_pause_ms;
    pause_ms = std::max(2 * pause_ms, restart_pause_ms_min);
    history.growth_restart_at_ms = now_ms + pause_ms;
    return true;
}

bool partition_growth::is_change(const kafka::message& record) {
    if (!record.value || !is_row_key(kafka::optional_text(record.key))) return false;
    memory_.clear();
    const auto stored = kafka::topic_record_of(record, memory_);
    const auto change = decoder_.decode(stored, memory_).change;
    if (change.empty()) return is_unwrapped_table(setup_, std::string(record.topic));
    return std::string_view("crud").contains(change);
}

std::expected<bool, run_end> partition_growth::has_grown(cut_input& cluster,
                                                         const kafka::topic_info& topic) {
    const auto count = topic.partitions.size();
    if (count < 2) return false;
    bool has_misplaced = false;
    for (const auto partition : topic.partitions) {
        std::int64_t seen = 0;
        std::int64_t misplaced = 0;
        bool has_other_rules = false;  // such as those of PartitionRouting
        const auto visit = [&](const kafka::message& record) {
            if (is_misplaced(record, count) && is_change(record)) {
                ++misplaced;
                has_other_rules = !fits_fewer_partitions(record, count);
            }
            return !has_other_rules && misplaced < misplaced_records_max &&
                   ++seen < telling_records;
        };
        const record_range range{.from = {topic.name, partition}, .open_wait_ms = 0};
        if (auto done = scan_records(setup_, cluster, range, visit); !done)
            return std::unexpected(done.error());
        if (has_other_rules) return false;
        has_misplaced |= misplaced > 0;
    }
    return has_misplaced;
}

}  // namespace weir::connect::worker
