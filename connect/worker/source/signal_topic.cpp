#include "connect/worker/source/signal_topic.hpp"

#include <algorithm>
#include <utility>

#include "base/json/value.hpp"
#include "base/log.hpp"
#include "base/text/lists.hpp"
#include "base/text/utf8.hpp"
#include "base/time/clock.hpp"
#include "connect/kafka/client_choice.hpp"
#include "connect/kafka/record_views.hpp"
#include "connect/kafka/wake_signal.hpp"
#include "connect/limits/threads.hpp"
#include "connect/pipeline/topic_pattern.hpp"
#include "connect/stores/log_cursor.hpp"
#include "connect/worker/topics/group_offsets.hpp"

namespace weir::connect::worker {
namespace {

constexpr const char* signal_partition = R"({"source":"signal-topic"})";
constexpr milliseconds signal_query_timeout{2000};
constexpr milliseconds signal_backoff{500};
// Shorter trouble, such as the election of a leader, is not reported.
constexpr std::int64_t signal_patience_ms = 3000;
// The source rejects a signal of this size, so the rest need not be copied.
constexpr std::size_t signal_cut_bytes = 65 << 10;
constexpr int other_keys_logged_max = 10;

}  // namespace

class signal_topic::reader {
  public:
    reader(const task_setup& setup, std::string_view stored) : setup_(setup) {
        const auto& settings = setup.component->settings;
        key_ = settings.text("topic.prefix");
        if (key_.empty()) key_ = setup.component->state_name();
        log_.topic = settings.text("signal.kafka.topic");
        if (log_.topic.empty()) log_.topic = key_ + "-signal";
        log_.client = client_options_of(*setup.options, client_id_of(setup, "signals"));
        log_.consumer = setup.options->consumer;
        const auto position = document::parse(stored).value_or(document());
        if (position["topic"].string() == log_.topic) {
            next_ = position["offset"].integer().value_or(-1);
            topic_id_ = position["topic_id"].integer().value_or(0);
        }
        thread_ = limits::start_thread([this] { run(); });
    }

    ~reader() {
        {
            const std::lock_guard lock(mutex_);
            is_ending_ = true;
        }
        changed_.notify_all();
        wake_.raise();
        thread_.join();
    }

    void serve(source_plugin& source, std::string& due_offset) {
        if (!has_offer_) return;
        std::string progress;
        const auto ended = request_.empty() ? call_end() : source.snapshot(request_, progress);
        const bool waits = ended.status == WEIR_RETRY;
        if (waits && base::steady_ms() < report_wait_at_ms_) return;
        if (!ended.is_ok()) {
            base::log_warn("{}: the signal at offset {} of {} {}: {}", task_name(setup_), next_ - 1,
                           log_.topic, waits ? "is waiting" : "was rejected", ended.reason);
        }
        report_wait_at_ms_ = INT64_MAX;
        if (waits) return;
        auto position = document::object();
        position.set("topic", log_.topic);
        position.set("topic_id", topic_id_);
        position.set("offset", next_);
        due_offset = position.dump();
        const std::lock_guard lock(mutex_);
        has_offer_ = false;
        changed_.notify_all();
    }

  private:
    using document = base::json::value;
    using result = kafka::client_result<void>;

    void run() {
        while (!is_ending_) {
            auto went = check_topic();
            if (went) went = find_start();
            if (went) went = follow();
            if (!went) report(went.error());
            std::unique_lock lock(mutex_);
            changed_.wait_for(lock, signal_backoff, [this] { return is_ending_.load(); });
        }
    }

    void report(const kafka::client_error& error) {
        if (failed_since_ms_ == 0) failed_since_ms_ = base::steady_ms();
        if (base::steady_ms() - failed_since_ms_ < signal_patience_ms) return;
        const auto text = "no signals arrive: " + stores::log_error(log_, "read", error).text;
        if (!std::exchange(has_reported_, true))
            base::log_warn("{}: {}; retrying", task_name(setup_), text);
        setup_.control->set_read_trouble(text);
    }

    void clear_trouble() {
        failed_since_ms_ = 0;
        if (std::exchange(has_reported_, false)) setup_.control->set_read_trouble({});
    }

    static result failure(std::string text) {
        return std::unexpected(kafka::client_error{.text = std::move(text)});
    }

    result check_topic() {
        if (!pipeline::is_topic_name(log_.topic) || pipeline::is_reserved_topic(log_.topic))
            return failure("its name is invalid or internal; change signal.kafka.topic");
        const auto client =
            kafka::choose_producer(setup_.options->producer, stores::client_options_of(log_), {},
                                   kafka::reports::failures);
        if (!client) return std::unexpected(client.error());
        // Somebody who deletes the topic later may be about to create it with other settings.
        if (!was_found_) {
            topic_maker topics(*setup_.options, signal_query_timeout);
            if (auto made = topics.create(**client, {log_.topic}); !made) return made;
        }
        const auto found = (*client)->topic(log_.topic, signal_query_timeout);
        if (!found) return std::unexpected(found.error());
        if (found->error_code != 0) return failure("create it, and allow the task to read it");
        was_found_ = true;
        const auto count = found->partitions.size();
        if (std::exchange(partitions_, count) != count && count > 1) {
            base::log_warn(
                "{}: {} has several partitions, but signals are read only from partition 0",
                task_name(setup_), log_.topic);
        }
        return {};
    }

    result find_start() {
        if (kafka::builtin::supports_admin(log_.client.settings)) {
            const auto ids = kafka::builtin::admin(log_.client).topic_ids({log_.topic});
            if (!ids) return std::unexpected(ids.error());
            const std::int64_t id = ids->front();
            if (id != 0 && topic_id_ != 0 && id != topic_id_) start_over();
            if (id != 0) topic_id_ = id;
        }
        if (next_ >= 0) return {};
        if (auto skipped = skip_consumed(); !skipped) return skipped;
        next_ = std::max<std::int64_t>(next_, 0);
        // Other connectors may advance the group, so it is asked only once.
        offer({});
        return {};
    }

    // Debezium's consumer group shows which signals it has performed.
    result skip_consumed() {
        const std::string group(setup_.component->settings.text("signal.kafka.groupId"));
        if (group.empty()) return {};
        auto member = setup_;
        member.component = absent_component(setup_.component->kind, setup_.component->name, group);
        const auto offsets =
            group_offsets_reader(*setup_.options).read_partitions(member, {{.topic = log_.topic}});
        if (!offsets && offsets.error().code == kafka::group_denied) {
            return failure("the task needs Describe on the group " + group +
                           "; if Debezium never read this topic, set signal.kafka.groupId = \"\"");
        }
        if (!offsets) return std::unexpected(offsets.error());
        next_ = offsets->front().offset;
        return {};
    }

    void start_over() {
        base::log_warn("{}: the signal topic {} was recreated; reading it from its beginning",
                       task_name(setup_), log_.topic);
        next_ = 0;
    }

    // Returns after any problem, because the topic may have been replaced.
    result follow() {
        result outcome;
        std::int64_t seen = 0;
        stores::log_cursor cursor(log_, stores::isolation::committed, [&](const auto& problem) {
            if (problem.error.kind != kafka::client_errc::end_of_partition) {
                outcome = std::unexpected(problem.error);
            } else if (problem.offset < seen) {
                outcome = failure("it was truncated");
            } else if (outcome && !is_ending_) {
                if (topic_id_ == 0 && problem.offset < next_) {
                    start_over();
                    outcome = failure("it was recreated");
                }
                clear_trouble();
            }
        });
        // A reader does not report that its topic was deleted.
        stores::log_cursor ends(log_, stores::isolation::committed);
        auto checked_ms = base::steady_ms();
        while (outcome && !is_ending_) {
            if (base::steady_ms() - checked_ms >= signal_patience_ms) {
                checked_ms = base::steady_ms();
                const auto end = ends.find_end();
                if (!end && !end.error().retriable) return std::unexpected(end.error());
            }
            auto read = cursor.read(signal_backoff, wake_.number(), [&](const auto& record) {
                if (record.offset < seen) outcome = failure("it was truncated");
                seen = record.offset + 1;
                if (outcome && !is_ending_ && record.offset >= next_) take(record);
            });
            if (!read) return read;
        }
        return outcome;
    }

    void take(const kafka::message& record) {
        clear_trouble();
        next_ = record.offset + 1;
        if (!record.value) return;
        if (kafka::optional_text(record.key) == key_) {
            auto request = document::object();
            const auto text = base::as_text(*record.value).substr(0, signal_cut_bytes);
            request.set("signal", base::to_valid_utf8(text));
            offer(request.dump());
        } else if (other_keys_logged_ < other_keys_logged_max) {
            ++other_keys_logged_;
            // Sources may share the topic, so only a key that suits none of them is a mistake.
            const auto key = kafka::optional_text(record.key).value_or("");
            if (pipeline::is_topic_name(key)) {
                base::log_info("{}: skipping the signal at offset {} of {}: its key is {}, not {}",
                               task_name(setup_), record.offset, log_.topic, key, key_);
            } else {
                base::log_warn(
                    "{}: skipping the signal at offset {} of {}: it needs the key {}, without "
                    "quotes",
                    task_name(setup_), record.offset, log_.topic, key_);
            }
        }
    }

    // Waits until serve() has taken the request. An empty one only stores the offset.
    void offer(std::string request) {
        std::unique_lock lock(mutex_);
        request_ = std::move(request);
        report_wait_at_ms_ = base::steady_ms() + signal_patience_ms;
        has_offer_ = true;
        changed_.wait(lock, [this] { return is_ending_ || !has_offer_; });
    }

    const task_setup& setup_;
    stores::log_options log_;
    std::string key_;
    kafka::wake_signal wake_;
    std::mutex mutex_;
    std::condition_variable changed_;
    std::atomic<bool> is_ending_{false};
    std::atomic<bool> has_offer_{false};

    // These belong to serve() while there is an offer, and otherwise to the thread.
    std::string request_;
    std::int64_t next_ = -1;     // below 0: not known yet
    std::int64_t topic_id_ = 0;  // 0: not known
    std::int64_t report_wait_at_ms_ = 0;

    std::int64_t failed_since_ms_ = 0;
    std::size_t partitions_ = 0;
    int other_keys_logged_ = 0;
    bool has_reported_ = false;
    bool was_found_ = false;
    std::jthread thread_;
};

signal_topic::signal_topic() = default;
signal_topic::~signal_topic() = default;

void signal_topic::start(const task_setup& setup, const stores::positions& stored) {
    // The source has checked the names of the channels.
    const auto* channels = setup.component->settings.find("signal.enabled.channels");
    if (channels == nullptr || !base::join(channels->items, ",").contains("kafka")) return;
    const auto found = stored.find(signal_partition);
    reader_ = std::make_unique<reader>(setup, found == stored.end() ? "" : found->second);
}

void signal_topic::serve(source_plugin& source) {
    if (reader_) reader_->serve(source, due_offset_);
}

void signal_topic::add_position(std::vector<core::position>& positions) {
    if (due_offset_.empty() || positions.empty()) return;
    positions.push_back({signal_partition, std::exchange(due_offset_, {})});
}

}  // namespace weir::connect::worker
