#include "connect/worker/moved_rows.hpp"

#include <algorithm>

#include "base/text/glob.hpp"
#include "connect/data/column_types.hpp"
#include "connect/data/generated_key.hpp"
#include "connect/kafka/builtin/partitioner.hpp"
#include "connect/kafka/record_views.hpp"

namespace weir::connect::worker {
namespace {

// New partitions move at least half of the keys, so this many records show it.
constexpr std::int64_t telling_records = 100;

bool is_misplaced(const kafka::message& record, const kafka::topic_info& topic) {
    const auto count = static_cast<std::int32_t>(topic.partitions.size());
    return record.key && kafka::builtin::partition_of_key(*record.key, count) != record.partition;
}

bool has_weir_header(const kafka::message& record) {
    return std::ranges::any_of(record.headers(), [](const auto& each) {
        return each.key == data::types_header || each.key == data::order_header;
    });
}

bool is_read_as_log(const pipeline::component& transform, std::string_view topic) {
    return std::ranges::any_of(transform.routes, [&](const data::stream_route& each) {
        return each.is_log && base::glob_matches(each.from, topic);
    });
}

}  // namespace

moved_rows::moved_rows(const task_setup& setup) : setup_(setup), avro_(setup) {
    decoder_.set_input(setup.component->stream.input, avro_.definition().registries);
}

read_result moved_rows::open() {
    auto& grown = setup_.history->grown_topics;
    if (grown.empty()) return {};
    cut_input cluster(setup_, {});
    if (auto connected = cluster.connect(); !connected) return connected;
    const auto topics = cluster.list_topics();
    if (!topics) return std::unexpected(may_heal("the cluster does not list its topics"));
    for (const auto& each : *topics) {
        if (!grown.contains(each.name)) continue;
        if (auto done = survey(cluster, each); !done) return done;
    }
    return {};
}

void moved_rows::note_assignment() {
    listing_ = setup_.topics->latest();
    checked_counts_.clear();
}

const kafka::topic_info* moved_rows::find_listed(std::string_view topic) const {
    if (!listing_) return nullptr;
    const auto found = std::ranges::find(listing_->topics, topic, &kafka::topic_info::name);
    return found == listing_->topics.end() ? nullptr : &*found;
}

bool moved_rows::watches(const core::partition_name& partition) const {
    const auto checked = checked_counts_.find(partition);
    if (checked == checked_counts_.end() || checked->second < telling_records) return true;
    const auto surveyed = surveys_.find(partition.first);
    return surveyed != surveys_.end() && !surveyed->second.ends.empty();
}

std::expected<bool, run_end> moved_rows::is_outdated(const kafka::message& record) {
    auto& count = checked_counts_[{std::string(record.topic), record.partition}];
    const auto* topic = ++count <= telling_records ? find_listed(record.topic) : nullptr;
    if (topic == nullptr || topic->partitions.size() < 2 || !is_misplaced(record, *topic))
        return follow(record);
    auto& surveyed = surveys_[topic->name];
    if (surveyed.partition_count >= topic->partitions.size() || !has_weir_header(record))
        return follow(record);
    surveyed = {.partition_count = topic->partitions.size()};
    cut_input cluster(setup_, {});
    if (auto connected = cluster.connect(); !connected) return std::unexpected(connected.error());
    const auto is_needed = has_grown(cluster, *topic);
    if (!is_needed || !*is_needed) return is_needed;
    setup_.history->grown_topics.insert(topic->name);
    return std::unexpected(may_heal(
        topic->name + " has gained partitions; restarting to find the newest record of each row"));
}

// A row may also move after the survey, while its former partition is still being read.
bool moved_rows::follow(const kafka::message& record) {
    const auto surveyed = surveys_.find(record.topic);
    if (surveyed == surveys_.end() || surveyed->second.ends.empty()) return false;
    auto& [count, keys, ends] = surveyed->second;
    const bool is_skipped = is_known_outdated(record);
    const auto end = ends.find(record.partition);
    const bool is_later = end == ends.end() || record.offset >= end->second;
    if (is_later && record.key && keys.contains(base::as_text(*record.key))) {
        if (const auto change = change_in(record)) keys.add(*change);
    }
    if (end != ends.end() && record.offset + 1 >= end->second) ends.erase(end);
    if (ends.empty()) keys = {};
    return is_skipped;
}

bool moved_rows::is_known_outdated(const kafka::message& record) const {
    const auto surveyed = surveys_.find(record.topic);
    if (surveyed == surveys_.end() || !record.key) return false;
    const auto& [count, keys, ends] = surveyed->second;
    const auto end = ends.find(record.partition);
    return end != ends.end() && record.offset < end->second &&
           keys.is_outdated(base::as_text(*record.key), record.partition);
}

// Nothing unless the record changes one row of a table.
std::optional<core::keyed_change> moved_rows::change_in(const kafka::message& record) {
    const auto key = kafka::optional_text(record.key);
    if (!key || key->starts_with(data::generated_key_prefix)) return std::nullopt;
    memory_.clear();
    const auto stored = kafka::topic_record_of(record, memory_);
    const auto change = decoder_.decode(stored, memory_).change;
    if (record.value && (change.empty() || !std::string_view("crud").contains(change)))
        return std::nullopt;
    core::keyed_change out{.key = *key, .partition = record.partition, .is_insert = change == "c"};
    for (const auto& each : stored.headers) {
        if (each.key == data::order_header && each.value) out.order = core::read_order(*each.value);
    }
    return out;
}

std::expected<bool, run_end> moved_rows::has_grown(cut_input& cluster,
                                                   const kafka::topic_info& topic) {
    if (topic.partitions.size() < 2 || is_read_as_log(*setup_.component, topic.name)) return false;
    const auto last = std::ranges::max(topic.partitions);
    // The last partition is a new one. If it has a misplaced key, the writer has other rules.
    for (auto partition = last; partition >= 0; --partition) {
        std::int64_t count = 0;
        bool has_misplaced = false;
        const auto visit = [&](const kafka::message& record) {
            has_misplaced = is_misplaced(record, topic) && change_in(record);
            return !has_misplaced && ++count < telling_records;
        };
        const record_range range{.from = {topic.name, partition}, .open_wait_ms = 0};
        if (auto done = scan_records(setup_, cluster, range, visit); !done)
            return std::unexpected(done.error());
        if (has_misplaced) return partition != last;
    }
    return false;
}

read_result moved_rows::survey(cut_input& cluster, const kafka::topic_info& topic) {
    auto& into = surveys_[topic.name] = {.partition_count = topic.partitions.size()};
    const auto is_needed = has_grown(cluster, topic);
    if (!is_needed) return std::unexpected(is_needed.error());
    if (!*is_needed) return {};
    const auto visit = [&](const kafka::message& record) {
        into.ends[record.partition] = record.offset + 1;
        if (const auto change = change_in(record)) into.keys.add(*change);
        return true;
    };
    for (const auto each : topic.partitions) {
        const record_range range{.from = {topic.name, each}, .open_wait_ms = 0};
        if (auto done = scan_records(setup_, cluster, range, visit); !done) return done;
    }
    return {};
}

}  // namespace weir::connect::worker
