#include "connect/worker/source/takeover_keys.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/log.hpp"
#include "connect/data/column_types.hpp"
#include "connect/data/value.hpp"
#include "connect/worker/core/key_form.hpp"
#include "connect/worker/source/key_notations.hpp"
#include "connect/worker/source/record_encoder.hpp"

namespace weir::connect::worker {
namespace {

// Several tables may share a topic, so one key with the same form among these is enough.
constexpr std::int64_t sample_offsets = 100;
constexpr std::int64_t open_wait_ms = 500;

bool is_truncate(const weir_record& record) {
    const auto* op = data::find_field(record.value, "op");
    return op != nullptr && op->kind == WEIR_STRING && data::text(*op) == "t";
}

bool is_definition(std::optional<base::bytes_view> key) {
    return key && base::as_text(*key).starts_with(data::definition_key_prefix);
}

data::typed_columns columns_of(const weir_schema* key) {
    if (key == nullptr) return {};
    if (key->type == WEIR_STRUCT) return data::types_of(*key).columns;
    return {{"", data::column_type_of(*key)}};
}

// Tells the new row of a key change from an earlier row or delete event with that key.
std::optional<std::string_view> former_key_in(std::span<const kafka::header> headers) {
    const auto found = std::ranges::find(headers, "__debezium.oldkey", &kafka::header::key);
    if (found == headers.end() || !found->value) return std::nullopt;
    return base::as_text(*found->value);
}

// Finds whether the last key change in a topic without keys has its new row. The two records may be
// in different partitions.
class keyless_move {
  public:
    void add(const kafka::message& stored, std::optional<std::string_view> former_key) {
        const auto headers = stored.headers();
        const place now = {stored.timestamp_ms, stored.partition, stored.offset};
        if (std::ranges::count(headers, "__debezium.newkey", &kafka::header::key) > 0)
            delete_ = std::max(delete_, now);
        if (former_key && former_key_in(headers) == former_key) row_ = std::max(row_, now);
    }

    bool is_complete() const {
        if (row_.offset < 0) return false;
        if (row_.partition == delete_.partition) return row_.offset > delete_.offset;
        return row_.timestamp_ms >= delete_.timestamp_ms;
    }

  private:
    struct place {
        std::int64_t timestamp_ms = -1;
        std::int32_t partition = -1;
        std::int64_t offset = -1;
        auto operator<=>(const place&) const = default;
    };
    place delete_;
    place row_;
};

std::expected<std::vector<kafka::topic_info>, run_end> connect_and_list(cut_input& cluster) {
    if (auto connected = cluster.connect(); !connected) return std::unexpected(connected.error());
    auto topics = cluster.list_topics();
    if (!topics) return std::unexpected(may_heal("the cluster does not list its topics"));
    return std::move(*topics);
}

// Visits the last records of one partition after another, until `is_done`.
read_result scan_ends(const task_setup& setup, cut_input& cluster, const kafka::topic_info& topic,
                      const std::function<bool(const kafka::message&)>& visit,
                      const std::function<bool()>& is_done) {
    for (const auto each : topic.partitions) {
        const auto range = offsets_of(cluster, {topic.name, each});
        if (!range) return std::unexpected(range.error());
        auto scanned = scan_records(setup, cluster,
                                    {.from = {topic.name, each},
                                     .begin = range->end - sample_offsets,
                                     .open_wait_ms = open_wait_ms},
                                    visit);
        if (!scanned || is_done()) return scanned;
    }
    return {};
}

}  // namespace

write_result takeover_keys::compare(cut_input& cluster, const kafka::topic_info& topic,
                                    const kafka::record& own, const weir_schema* key_schema) {
    const bool writes_avro = setup_.component->key_converter.is_avro();
    const auto own_key = own.key ? base::as_text(*own.key) : "";
    key_notations notations(own_key, columns_of(key_schema));
    std::string difference;
    bool has_same_form = false;
    bool has_own_record = false;
    const auto visit = [&](const kafka::message& stored) {
        if ((!stored.key && own.key) || is_definition(stored.key)) return true;
        has_own_record = stored.timestamp_ms >= takeover_ms_;
        if (stored.key && own.key) {
            difference = core::key_difference(base::as_text(*stored.key), own_key, writes_avro);
            if (difference.empty()) notations.add(base::as_text(*stored.key));
        } else {
            difference = stored.key ? "the topic has keys, and this source writes none" : "";
        }
        has_same_form |= difference.empty();
        return !has_own_record;
    };
    auto scanned =
        scan_ends(setup_, cluster, topic, visit, [&] { return has_own_record || has_same_form; });
    if (!scanned && scanned.error().is_denied) {
        base::log_warn("{}: may not read {}, so its keys are not compared with Connect's",
                       task_name(setup_), topic.name);
        return {};
    }
    if (!scanned || has_own_record) return scanned;
    if (has_same_form) difference = notations.difference();
    if (difference.empty()) return {};
    return std::unexpected(cannot_heal(fmt::format(
        "the keys for topic {} differ from those that Connect wrote, so rows would change "
        "partitions and tombstones would miss them: {}. Set key.converter, its options and smt as "
        "in Connect, and message.key.columns if the columns differ. If the table's key was "
        "altered, or to accept the new keys, remove start_offsets",
        topic.name, difference)));
}

std::expected<bool, run_end> takeover_keys::has_written(const kafka::record& own) const {
    // Without a key, a tombstone deletes nothing.
    if (!own.key && !own.value) return true;
    cut_input cluster(setup_, nullptr);
    const auto topics = connect_and_list(cluster);
    if (!topics) return std::unexpected(topics.error());
    const auto topic = std::ranges::find(*topics, own.topic, &kafka::topic_info::name);
    if (topic == topics->end()) return false;
    bool is_written = false;
    const auto former_key = former_key_in(own.headers);
    keyless_move move;
    const auto visit = [&](const kafka::message& stored) {
        const auto headers = stored.headers();
        if (!own.key) {
            move.add(stored, former_key);
            is_written = move.is_complete();
        } else if (stored.key && std::ranges::equal(*stored.key, *own.key)) {
            is_written = stored.value.has_value() == own.value.has_value() &&
                         (!former_key || former_key_in(headers));
        }
        return true;
    };
    const auto scanned = scan_ends(setup_, cluster, *topic, visit, [] { return false; });
    if (!scanned && !scanned.error().is_denied) return std::unexpected(scanned.error());
    return is_written;
}

write_result takeover_keys::check(const weir_batch& batch, const record_encoder& encoder) {
    if (takeover_ms_ == 0) return {};
    std::optional<cut_input> cluster;
    std::vector<kafka::topic_info> topics;
    std::optional<bool> has_truncate;
    for (std::size_t index = 0; index < encoder.out().size(); ++index) {
        const auto& each = encoder.out()[index];
        if (each.topic == setup_.component->errors.dead_letter_topic ||
            checked_.contains(each.topic))
            continue;
        if (is_definition(each.key)) continue;
        // A truncate has no key, whatever its table has.
        if (!each.key && !has_truncate)
            has_truncate =
                std::ranges::any_of(std::span(batch.records, batch.record_count), is_truncate);
        if (!each.key && *has_truncate) continue;
        if (!cluster) {
            cluster.emplace(setup_, nullptr);
            auto listed = connect_and_list(*cluster);
            if (!listed) return std::unexpected(listed.error());
            topics = std::move(*listed);
        }
        const auto topic = std::ranges::find(topics, each.topic, &kafka::topic_info::name);
        if (topic != topics.end()) {
            auto same = compare(*cluster, *topic, each, encoder.key_schemas()[index]);
            if (!same) return same;
        }
        checked_.emplace(each.topic);
    }
    return {};
}

}  // namespace weir::connect::worker
