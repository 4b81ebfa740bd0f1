// producer: the interface through which the worker writes records. A record is copied into a queue
// and sent in the background; a later poll() or flush() reports its delivery. create() returns the
// librdkafka implementation; choose_producer() may return the built-in one.
//
// Partitions are those of Kafka's Java producer: murmur2 of the key; records without a key go to
// one partition for a while, then to another one.
#pragma once

#include <memory>
#include <span>

#include "connect/kafka/client.hpp"

struct rd_kafka_s;

namespace weir::connect::kafka {

struct record {
    std::string_view topic;
    std::optional<std::int32_t> partition = {};
    std::optional<base::bytes_view> key = {};
    std::optional<base::bytes_view> value = {};
    std::span<const header> headers = {};
    std::optional<std::int64_t> timestamp_ms = {};
};

// What a topic's configuration says of its records; a broker refuses others.
struct topic_rules {
    std::int64_t batch_bytes_max = 0;  // max.message.bytes; 0: not known
    bool is_compacted = false;         // a record needs a key
    std::int64_t retention_ms = -1;
    // By the broker's clock: message.timestamp.before.max.ms and message.timestamp.after.max.ms.
    std::int64_t behind_ms_max = INT64_MAX;
    std::int64_t ahead_ms_max = INT64_MAX;
    bool has_delete_policy = false;         // retention applies
    std::int64_t delete_retention_ms = -1;  // how long compaction keeps a tombstone
};
// Takes over what a setting says, if it is one of these.
void take_rule(topic_rules& into, std::string_view name, std::string_view value);

// What became of a record; `tag` as it was given with it.
struct delivery {
    std::uint64_t tag = 0;
    std::optional<client_error> error;
    std::int32_t partition = -1;
    std::int64_t offset = -1;
    std::string_view topic = {};  // of a delivered record; valid during the report
};

// Of which records a producer hears: all, those only that were not delivered, or those and at least
// the last record of each batch.
enum class reports : std::uint8_t { all, failures, batch_ends };

class producer {
  public:
    using delivery_function = std::function<void(const delivery&)>;
    // The one over librdkafka, which serves all settings.
    static client_result<std::unique_ptr<producer>> create(client_options options,
                                                           delivery_function on_delivery,
                                                           reports which = reports::all);
    virtual ~producer() = default;
    producer(const producer&) = delete;
    producer& operator=(const producer&) = delete;

    // queue_full: poll, then try again. Other errors: this record will not be sent.
    virtual client_result<void> send(const record& what, std::uint64_t tag) = 0;
    // Sends records in order, those of one topic without headers and timestamps at the least cost.
    // Returns how many are taken from the front: all of them, those before the queue was full, or
    // those before `error` (then some of the later ones may be sent, too: the client's order is
    // broken, and what is not acknowledged has to be sent again).
    virtual std::size_t send_all(std::span<const record> records, std::uint64_t tag,
                                 std::optional<client_error>& error) = 0;
    // Reports deliveries; waits for one as long as `timeout`.
    virtual void poll(milliseconds timeout) = 0;
    // How long the caller may stay away without holding up what it has sent: a client without
    // threads of its own works only while it is called.
    virtual milliseconds patience() const { return milliseconds::max(); }
    // Sends what waits and reports it all; false when the time was not enough.
    virtual bool flush(milliseconds timeout) = 0;
    // Transactions, with transactional.id. init fences older producers of the same id and ends
    // their transaction. Commit sends what waits first. Each waits at most `timeout`; an error that
    // is `retriable` asks for the same call again.
    virtual client_result<void> init_transactions(milliseconds timeout) = 0;
    virtual client_result<void> begin_transaction() = 0;
    // Adds a group's offsets to the open transaction, once, just before the commit. If the member's
    // generation is over, this call or the commit fails.
    virtual client_result<void> send_offsets(const membership& of,
                                             const std::vector<group_offset>& offsets,
                                             milliseconds timeout) = 0;
    virtual client_result<void> commit_transaction(milliseconds timeout) = 0;
    virtual client_result<void> abort_transaction(milliseconds timeout) = 0;
    // Why the client is of no more use, if it is.
    virtual std::optional<client_error> fatal_error() const = 0;

    // Leaves the client's threads to the end of the process, instead of waiting for them.
    virtual void abandon() = 0;
    // The queue is full at this size too, from now on. An empty queue takes a record of any size.
    virtual void limit_memory(std::size_t bytes) = 0;
    // Frees the buffers that are kept for later batches.
    virtual void release_memory() {}

    // What the cluster says of a topic; a broker may create one that is asked for.
    virtual client_result<topic_info> topic(const std::string& name, milliseconds timeout) = 0;
    virtual client_result<std::int32_t> broker_count(milliseconds timeout) = 0;
    // A topic that is there already is no error.
    virtual client_result<void> create_topic(const topic_spec& topic, milliseconds timeout) = 0;
    virtual client_result<topic_rules> rules_of(const std::string& topic, milliseconds timeout) = 0;

    // Of the gateway; null when librdkafka is not what is behind this.
    virtual rd_kafka_s* native() const { return nullptr; }

  protected:
    producer() = default;
};

}  // namespace weir::connect::kafka
