#include "connect/herder/offsets/source_offsets.hpp"

#include <algorithm>

#include "connect/sdk/host_settings.hpp"
#include "connect/stores/position_json.hpp"
#include "connect/worker/core/table_topics.hpp"
#include "connect/worker/topics/given_offsets.hpp"
#include "connect/worker/topics/topic_maker.hpp"

namespace weir::connect::offsets {
namespace {

constexpr std::int16_t unknown_topic_code = 3;
constexpr kafka::milliseconds queue_wait{10};

result<position_map> read_stored(const access& to, kafka::producer& cluster) {
    constexpr std::string_view action = "read the source's offsets";
    // The first source that runs creates the topic.
    const auto topic = cluster.topic(std::string(stores::positions_topic), to.time_left());
    if (!topic) return cluster_failure(action, topic.error());
    if (topic->error_code == unknown_topic_code) return position_map();
    auto stored = stores::read_positions({.client = to.client(),
                                          .component = to.component().state_name(),
                                          .timeout = to.time_left()});
    if (!stored) return cluster_failure(action, stored.error());
    stored->erase(worker::start_marker);
    return std::move(*stored);
}

// Returns the positions to show or to write.
result<position_map> ask_connector(const access& to, const position_map& stored,
                                   weir_offsets_action action, const position_map& wanted = {}) {
    position_map out;
    if (worker::source_table(*to.setup().connector).offsets != nullptr) {
        auto translated = worker::translate_positions(to.setup(), stored, action, wanted);
        if (!translated) return connector_failure(to, translated.error());
        out = std::move(*translated);
    } else if (action != WEIR_OFFSETS_RESET) {
        return action == WEIR_OFFSETS_SHOW ? stored : with_stored_keys(wanted, stored);
    }
    // A reset deletes each position that the connector has not kept.
    for (const auto& each : stored) {
        if (action == WEIR_OFFSETS_RESET) out.try_emplace(each.first);
    }
    return out;
}

// The record of the tables' topics outlives a reset, because the topics do. Without any position,
// the next run knows by itself that it starts anew.
void keep_table_topics(const access& to, position_map stored, position_map& changes) {
    const bool is_reset = to.component().settings.find(sdk::reset_setting) != nullptr;
    const auto is_kept = [](const auto& each) { return !each.second.empty(); };
    if (!is_reset && !changes.contains(worker::core::ledger_partition)) return;
    if (std::ranges::none_of(changes, is_kept)) return;
    auto ledger = worker::core::table_topics::take_from(stored);
    ledger.start_anew(is_reset);
    for (auto& [partition, offset] : ledger.take_positions())
        changes[partition] = std::move(offset);
}

kafka::client_result<void> send_positions(const access& to, kafka::producer& producer,
                                          const position_map& changes) {
    for (const auto& [partition, offset] : changes) {
        const auto key = stores::write_position_key(to.component().state_name(), partition);
        kafka::record record{.topic = stores::positions_topic, .key = base::as_bytes(key)};
        if (!offset.empty()) record.value = base::as_bytes(offset);
        auto sent = producer.send(record, 0);
        // The queue also counts as full while the producer looks up the topic's partitions.
        while (!sent && sent.error().kind == kafka::client_errc::queue_full) {
            if (to.time_left() < queue_wait) break;
            producer.poll(queue_wait);
            sent = producer.send(record, 0);
        }
        if (!sent) return sent;
    }
    if (producer.flush(to.time_left())) return {};
    return std::unexpected(kafka::client_error{.text = "no broker has acknowledged them"});
}

}  // namespace

result<position_map> stored_positions(const access& to) {
    const auto cluster = to.make_producer({}, {});
    if (!cluster) return cluster_failure("connect", cluster.error());
    return read_stored(to, **cluster);
}

result<position_map> read_source(const access& to) {
    const auto stored = stored_positions(to);
    return stored ? ask_connector(to, *stored, WEIR_OFFSETS_SHOW) : stored;
}

result<void> change_source(const access& to, const position_map& wanted) {
    const auto action = wanted.empty() ? WEIR_OFFSETS_RESET : WEIR_OFFSETS_ALTER;
    return edit_positions(to, [&](const position_map& stored) {
        auto changes = ask_connector(to, stored, action, wanted);
        if (changes) keep_table_topics(to, stored, *changes);
        return changes;
    });
}

result<void> edit_positions(const access& to, const position_edit& edit) {
    const auto& options = *to.setup().options;
    // Otherwise the source has no transactional id, and perhaps no right to one.
    const bool is_fenced =
        options.is_clustered || to.component().delivery == pipeline::delivery_mode::exactly_once;
    std::optional<kafka::client_error> undelivered;
    const auto made = to.make_producer(
        is_fenced ? worker::source_transactional_id(to.component().state_name()) : "",
        [&](const kafka::delivery& report) { undelivered = report.error; });
    if (!made) return cluster_failure("fence the source's task", made.error());
    auto& producer = **made;
    const auto stored = read_stored(to, producer);
    const auto changes = stored ? edit(*stored) : stored;
    if (!changes) return std::unexpected(changes.error());
    if (changes->empty()) return {};
    auto done = worker::topic_maker(options).create(producer, stores::positions_topic_spec());
    if (done && is_fenced) done = producer.begin_transaction();
    if (done) done = send_positions(to, producer, *changes);
    if (undelivered) done = std::unexpected(*undelivered);
    if (done && is_fenced) done = producer.commit_transaction(to.time_left());
    if (done) return {};
    if (is_fenced) (void)producer.abort_transaction(to.time_left());
    return cluster_failure("write the source's offsets", done.error());
}

}  // namespace weir::connect::offsets
