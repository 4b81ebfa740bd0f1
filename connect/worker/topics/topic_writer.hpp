// topic_writer: the producer of a source or transform. It creates missing topics, knows their
// limits, and begins a transaction with the first record. Belongs to the thread of its run.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>

#include "connect/kafka/producer.hpp"
#include "connect/worker/task/task_setup.hpp"
#include "connect/worker/topics/record_limits.hpp"
#include "connect/worker/topics/topic_maker.hpp"

namespace weir::connect::worker {

using write_result = std::expected<void, run_end>;

// Above the time that a source's unit or a transform's step takes; brokers allow 15 minutes.
inline constexpr milliseconds long_transaction_timeout{900000};

class topic_writer {
  public:
    struct plan {
        std::string transactional_id;  // empty: idempotent, without transactions
        milliseconds transaction_timeout{0};
        // Called for each acknowledged record; with transactions, at least for a batch's last one.
        std::function<void(const kafka::delivery&)> on_delivered = {};
        // Created first, so that open() fails if the cluster is unreachable.
        std::optional<kafka::topic_spec> required_topic = {};
        bool needs_ownership = true;
    };

    explicit topic_writer(const task_setup& setup) : setup_(setup), topics_(*setup.options) {}
    ~topic_writer();
    topic_writer(const topic_writer&) = delete;
    topic_writer& operator=(const topic_writer&) = delete;

    // Fences earlier producers with the same transactional id and ends their transaction. Fails
    // if the task has moved to another worker by then.
    write_result open(plan wanted);
    // Both leave an existing topic as it is; the first takes the settings of the component.
    write_result make_topic(const kafka::record& first);
    write_result create(kafka::topic_spec topic);
    // With the partitions and the record size of the component.
    kafka::topic_spec spec_of(std::string_view topic) const;
    // Asks the cluster, and creates nothing.
    kafka::client_result<kafka::topic_rules> describe(const std::string& topic) {
        return producer_->rules_of(topic, setup_.options->request_timeout);
    }

    // Copies the records; waits while the queue is full.
    write_result send(std::span<const kafka::record> records, std::uint64_t tag);
    write_result send_offsets(const kafka::membership& of,
                              const std::vector<kafka::group_offset>& offsets);
    // Both do nothing when no transaction is open.
    write_result commit();
    void abort();
    // Why the run ends, if another producer has fenced this one. Often only abort() finds that out.
    std::optional<run_end> fenced_end() const;
    bool in_transaction() const { return in_transaction_; }
    const std::string& transactional_id() const { return plan_.transactional_id; }

    // Waits as long as the cluster needs, unless the run has to end.
    write_result await_deliveries();
    write_result flush(milliseconds timeout);
    // Lets the client work and returns its errors.
    write_result serve(milliseconds timeout);
    // How soon the client needs the next call.
    milliseconds patience() const { return producer_->patience(); }
    void release_memory() { producer_->release_memory(); }

    // Creates the topic if it is missing; valid until the next call.
    const record_limits& limits_of(const kafka::record& what);
    // Creates the topic if it is missing. Returns why the cluster rejects its name, if it does.
    std::string refusal_of_name(const kafka::record& what);
    // Whether the record's topic may have several partitions. Creates the topic if it is missing.
    bool is_partitioned(const kafka::record& what);
    // Changes a record that its topic would reject, where that is better than stopping the task.
    void adapt(kafka::record& what, std::int64_t now_ms, data::arena& memory);
    // Room for key and value in a record of the component's topic.
    std::int64_t content_bytes_max() const;

  private:
    kafka::client_result<void> make_producer(kafka::client_options options);
    void limit_records(kafka::client_options& options);
    write_result make_topics(std::span<const kafka::record> records);
    std::size_t fitting(std::int64_t batch_bytes_max) const;
    write_result begin();
    bool is_out_of_time() const;
    void tell_trouble(const std::string& what);
    bool restores_topics() const;
    void restore_topics();
    void note_stall(const std::string& what);
    void watch_progress(std::uint64_t progress, bool is_waiting);
    run_end end_of(const kafka::client_error& error) const;
    void on_delivery(const kafka::delivery& what);
    bool is_transactional() const { return !plan_.transactional_id.empty(); }

    const task_setup& setup_;
    plan plan_;
    topic_maker topics_;
    std::unique_ptr<kafka::producer> producer_;
    std::optional<kafka::client_error> failed_;  // of a delivery
    std::string name_refusal_;                   // of the latest topic that could not be created
    bool in_transaction_ = false;
    bool has_trouble_ = false;
    std::uint64_t queued_ = 0;    // records handed to the client
    std::uint64_t reported_ = 0;  // delivery reports
    std::uint64_t progress_ = 0;
    std::optional<std::int64_t> waiting_since_ms_;
    std::int64_t record_bytes_max_ = 1000000;  // the client's
    std::int64_t component_topic_bytes_max_ = 0;
    std::size_t queue_bytes_ = SIZE_MAX;  // only a single record may exceed it
    bool has_row_default_ = false;        // no option limits the size of its captured rows
    bool compresses_ = false;
    std::uint64_t keys_made_ = 0;
    std::int64_t time_warned_at_ms_ = 0;
    std::map<std::string, bool, std::less<>> is_partitioned_;
    // Of limits_of().
    std::string limited_topic_;
    record_limits limits_;
    std::optional<run_end> topic_failed_;
};

}  // namespace weir::connect::worker
