#include "connect/state/state_topic.hpp"

#include <fmt/format.h>

#include "base/memory.hpp"
#include "base/time/clock.hpp"
#include "connect/kafka/group_consumer.hpp"
#include "connect/kafka/offsets.hpp"
#include "connect/pipeline/topic_pattern.hpp"

namespace weir::connect::state {
namespace {

constexpr kafka::milliseconds query_timeout{1000};
constexpr kafka::milliseconds poll_wait{10};
// After so long without progress the restore fails, so that the task shows the reason.
constexpr std::int64_t silence_ms_max = 30'000;
constexpr std::int64_t batch_bytes_min = 8192;

class topic_reader final : public changelog_reader {
  public:
    topic_reader(partition_scan scan, topic_access access)
        : scan_(std::move(scan)), access_(std::move(access)) {
        auto& settings = access_.reader.settings;
        settings.insert(settings.end(), {{"isolation.level", "read_committed"},
                                         {"enable.partition.eof", "true"},
                                         {"fetch.wait.max.ms", "10"},
                                         {"fetch.message.max.bytes", "1048576"},
                                         {"queued.min.messages", "50000"},
                                         {"queued.max.messages.kbytes", "4096"}});
    }

    store_result<changelog_range> range() override {
        note_progress();
        while (may_wait()) {
            const auto begin = query(kafka::from_beginning);
            const auto end = begin < 0 ? begin : query(kafka::from_end);
            if (end >= 0) return changelog_range{begin, end};
            access_.cluster.poll(poll_wait, 1, [](const auto&) {});
            (void)access_.cluster.topic(scan_.topic, query_timeout);  // finds the leader
        }
        return failure();
    }

    store_result<void> read(changelog_range range, const visitor& visit) override {
        const auto take = [&](const kafka::message& record) {
            const auto key = base::as_text(record.key.value_or(base::bytes_view()));
            return visit(record.offset, key, record.value.transform(base::as_text));
        };
        if (const auto done = read_messages(range, take); !done)
            return std::unexpected(done.error());
        return {};
    }

    store_result<bool> read_messages(changelog_range range,
                                     const std::function<bool(const kafka::message&)>& visit) {
        if (range.begin >= range.end) return true;
        const auto consumer = open_at(range.begin);
        kafka::message_batch batch;
        for (int empty_polls = 0; position_ < range.end; batch.clear()) {
            if (!may_wait()) return failure();
            if (base::steady_ms() >= end_early_at_ms_) return false;
            const auto count = consumer->poll({.wait = poll_wait}, 4096, batch);
            empty_polls = count == 0 ? empty_polls + 1 : 0;
            if (empty_polls == 1) consumer->wake_fetchers(query_timeout);
            for (std::size_t index = 0; index < count; ++index) {
                const auto& record = batch.at(index);
                if (record.offset >= range.end) return true;
                if (!visit(record)) return false;
                position_ = std::max(position_, record.offset + 1);
            }
            if (count > 0) note_progress();
        }
        return true;
    }

  private:
    // Below 0 if there is no answer.
    std::int64_t query(std::int64_t bound) {
        const auto found = kafka::offsets_at_times(
            access_.cluster, {{scan_.topic, scan_.partition, bound}}, query_timeout);
        if (!found) problem_ = found.error().text;
        return found ? found->front().offset : -1;
    }

    // Null only after give_up().
    std::unique_ptr<kafka::group_consumer> open_at(std::int64_t offset) {
        position_ = offset;
        note_progress();
        auto made = kafka::group_consumer::create(
            access_.reader,
            {.on_reset = [this](const auto&) { give_up("records were deleted meanwhile"); },
             .on_problem = [this](const auto& problem) { on_problem(problem); }},
            {.client = access_.client, .continues_after_reset = false});
        if (!made) {
            give_up(made.error().text);
            return nullptr;
        }
        if (const auto assigned = (*made)->assign({{scan_.topic, scan_.partition, offset}});
            !assigned)
            give_up(assigned.error().text);
        return std::move(*made);
    }

    void on_problem(const kafka::consumer::problem& problem) {
        if (problem.error.kind == kafka::client_errc::end_of_partition) {
            position_ = std::max(position_, problem.offset);
            if (scan_.open_wait_ms >= 0) end_early_at_ms_ = base::steady_ms() + scan_.open_wait_ms;
        } else if (problem.error.code == kafka::topic_denied && !is_state()) {
            is_denied_ = true;
            give_up(problem.error.text);
        } else if (problem.error.kind == kafka::client_errc::fatal) {
            give_up(problem.error.text);
        } else {
            problem_ = problem.error.text;
        }
    }

    bool is_state() const { return scan_.topic.starts_with(pipeline::state_topic_prefix); }
    void note_progress() { deadline_ms_ = base::steady_ms() + silence_ms_max; }
    void give_up(std::string_view reason) {
        problem_ = reason;
        has_given_up_ = true;
    }
    bool may_wait() const {
        return !has_given_up_ && base::steady_ms() < deadline_ms_ && !scan_.is_stopping();
    }
    std::unexpected<store_failure> failure() const {
        const auto kind = is_denied_ ? store_errc::refused : store_errc::unavailable;
        return std::unexpected(
            store_failure{scan_.is_stopping() ? store_errc::stopped : kind,
                          fmt::format("cannot read the {}topic {}: {}", is_state() ? "state " : "",
                                      scan_.topic, problem_)});
    }

    partition_scan scan_;
    topic_access access_;
    std::int64_t position_ = 0;
    std::int64_t deadline_ms_ = 0;
    std::int64_t end_early_at_ms_ = INT64_MAX;
    bool has_given_up_ = false;
    bool is_denied_ = false;
    std::string problem_ = "its leader does not respond, or a transaction is still open";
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
    topic_reader reader({.topic = topic, .is_stopping = options.is_stopping}, std::move(access));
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
                        std::move(access));
    return peek_entries(reader, topic, wanted);
}

store_result<bool> scan_partition(partition_scan scan, topic_access access,
                                  const std::function<bool(const kafka::message&)>& visit) {
    const auto range = scan.range;
    return topic_reader(std::move(scan), std::move(access)).read_messages(range, visit);
}

}  // namespace weir::connect::state
