#include "connect/worker/state/state_topic.hpp"

#include <fmt/format.h>

#include "base/memory.hpp"

namespace weir::connect::state {
namespace {

constexpr std::int64_t batch_bytes_min = 8192;

std::unexpected<store_failure> failure_of(kafka::scan_failure failure) {
    const bool is_stopped = failure.kind == kafka::scan_errc::stopped;
    return std::unexpected(store_failure{is_stopped ? store_errc::stopped : store_errc::unavailable,
                                         std::move(failure.text)});
}

class topic_reader final : public changelog_reader {
  public:
    topic_reader(kafka::partition_scan scan, kafka::scan_access access)
        : scan_(std::move(scan)), access_(std::move(access)) {
        scan_.retries_denied_access = true;
        scan_.topic_kind = "state topic";
    }

    store_result<changelog_range> range() override {
        const auto found = kafka::wait_for_range(scan_, access_);
        if (!found) return failure_of(found.error());
        return changelog_range{found->begin, found->end};
    }

    store_result<void> read(changelog_range range, const visitor& visit) override {
        const auto take = [&](const kafka::message& record) {
            const auto key = base::as_text(record.key.value_or(base::bytes_view()));
            return visit(record.offset, key, record.value.transform(base::as_text));
        };
        scan_.range = {range.begin, range.end};
        if (const auto done = kafka::scan_partition(scan_, access_, take); !done)
            return failure_of(done.error());
        return {};
    }

  private:
    kafka::partition_scan scan_;
    kafka::scan_access access_;
};

// Empty if the settings are suitable.
std::string_view unsuitable_setting(const kafka::topic_rules& rules) {
    if (!rules.is_compacted) return "is not compacted; set its cleanup.policy to compact";
    if (rules.has_delete_policy && rules.retention_ms >= 0)
        return "would lose records to retention; set its cleanup.policy to compact";
    if (rules.batch_bytes_max > 0 && rules.batch_bytes_max < batch_bytes_min)
        return "rejects the state's records; raise its max.message.bytes to 1048588";
    return {};
}

store_result<void> check_settings(const std::string& topic, const topic_access& access) {
    const auto reason = access.rules ? unsuitable_setting(*access.rules) : "";
    if (reason.empty()) return {};
    return std::unexpected(
        store_failure{store_errc::refused, fmt::format("the state topic {} {}", topic, reason)});
}

}  // namespace

kafka::topic_spec state_topic_spec(std::string_view group) {
    // A restore reads all of the active segment, which is never compacted. The other settings
    // override defaults of the cluster.
    return {.name = state_topic_name(group),
            .configs = {{"cleanup.policy", "compact"},
                        {"segment.bytes", "67108864"},
                        {"min.compaction.lag.ms", "0"},
                        {"delete.retention.ms", "86400000"},
                        {"max.message.bytes", "1048588"}}};
}

store_result<std::unique_ptr<durable_store>> restore_store(store_options options,
                                                           topic_access access) {
    const auto topic = state_topic_name(options.group);
    if (const auto fits = check_settings(topic, access); !fits)
        return std::unexpected(fits.error());
    topic_reader reader({.topic = topic, .is_stopping = options.is_stopping},
                        std::move(access.scan));
    auto store = durable_store::open(std::move(options), reader);
    base::give_back_freed_memory();
    return store;
}

store_result<peeked_state> peek_store(const store_options& options, topic_access access,
                                      const peek_request& wanted) {
    const auto topic = state_topic_name(options.group);
    if (const auto fits = check_settings(topic, access); !fits)
        return std::unexpected(fits.error());
    topic_reader reader({.topic = topic, .is_stopping = options.is_stopping, .open_wait_ms = 200},
                        std::move(access.scan));
    return peek_entries(reader, topic, wanted);
}

}  // namespace weir::connect::state
