// compacted_log: a compacted topic with one partition, used as a replicated table. A thread follows
// the topic and passes its committed records to the owner, who keeps the table.
//
// Any thread may call. Calls block until their deadline at the latest, so the callbacks must not
// make them, and a caller must hold no lock that a callback takes.
#pragma once

#include <span>

#include "connect/kafka/client.hpp"

namespace weir::connect::stores {

using deadline = std::chrono::steady_clock::time_point;

struct log_record {
    std::string key;
    std::optional<std::string> value;  // none: deletes the key
    // Of a record that was read; -1 for a deletion whose tombstone was already compacted away.
    std::int64_t offset = -1;
};

struct log_update {
    // The topic was deleted, recreated or truncated. The records of earlier updates are void.
    bool is_reset = false;
    std::vector<log_record> records = {};
    // The log has been read to its end at least once since the start or the last reset.
    bool is_loaded = false;
};

struct log_options {
    kafka::client_options client;  // bootstrap.servers, client.id, the user's settings
    kafka::client_choice producer = kafka::client_choice::automatic;
    kafka::client_choice consumer = kafka::client_choice::automatic;
    std::string topic;
    std::int32_t replication_min = 1;
    // Shared by all writers. With it, write by transact(); without it, by append().
    std::string transactional_id = {};
    // Runs on the log's thread, in offset order. Records without a key are skipped.
    std::function<void(log_update)> on_update;
    // Set if no other program writes the topic. Weir uses only partition 0, so more do no harm.
    bool ignores_other_partitions = false;
    bool starts_idle = false;  // no request is sent before the first call
};

class compacted_log {
  public:
    // Does not block, and creates nothing. If the topic is missing or denied at the start, the log
    // stays idle until the next call.
    explicit compacted_log(log_options options);
    ~compacted_log();
    compacted_log(const compacted_log&) = delete;
    compacted_log& operator=(const compacted_log&) = delete;

    // Creates the topic if it is missing; writes also do that. A topic that has several partitions
    // or may lose records to retention is a `bad_setting`.
    kafka::client_result<void> create(deadline until);

    // Returns after on_update has received every write that any process had completed before the
    // call. An open transaction does not delay it. A missing topic counts as empty.
    kafka::client_result<void> read_to_end(deadline until);

    // Returns when the records are durable. After an error, some of them may still be written.
    kafka::client_result<void> append(std::span<const log_record> records, deadline until);

    // Fences other writers, reads to the end, calls `decide` on this thread and commits its records
    // atomically. `decide` may run several times; only the last decision counts.
    // Returns after on_update has received the records. After a timeout they may still be written.
    using decision = std::function<std::vector<log_record>()>;
    kafka::client_result<void> transact(const decision& decide, deadline until);

    // Why the topic cannot be followed or loses records; empty if all is well. Does not block.
    std::string problem() const;
    // Makes current and later calls fail soon. on_update is not called after this returns.
    void close();

  private:
    struct state;
    std::unique_ptr<state> state_;
};

// Whether the cluster denied a right. The error's text names the right.
bool is_denied(const kafka::client_error& error);

}  // namespace weir::connect::stores
