// stream_phase: the replication stream of a task, its heartbeats, and the place that it confirms.
//
// Invariant: a place is confirmed only after the host has committed everything up to it.
#pragma once

#include <deque>

#include "connectors/postgres/source/heartbeat.hpp"
#include "connectors/postgres/source/slot_mark.hpp"
#include "connectors/postgres/source/source_state.hpp"

namespace weir::connectors::postgres {

class stream_phase {
  public:
    explicit stream_phase(source_state& task)
        : task_(task), mark_(task.settings), confirmed_(task.given ? task.given->at : lsn()) {}

    // After the slot was opened or created.
    void follow_slot();
    // A snapshot of a new slot begins. Its first committed position replaces the slot's mark.
    void note_new_slot() { marked_at_ = task_.batches; }

    std::expected<void, open_failure> connect();
    // Lends the stream to the task's events.
    void attach();
    void start_heartbeat();
    // Any thread may call it, between connect() and disconnect().
    void request_stop();
    // Keeps the heartbeat.
    void disconnect();
    void close();

    // Whether to open the stream again, because a transaction held back the next publication.
    bool should_reopen() const;
    // Adds a heartbeat record to the writer's batch if one is due.
    void write_heartbeat();

    // The last batch had a position.
    void note_given() { unconfirmed_.push_back({task_.batches, task_.given->at}); }
    // Confirms the committed batches. Returns whether one of them had a place in this slot's log.
    bool confirm();

  private:
    using clock = std::chrono::steady_clock;
    struct unconfirmed {
        std::uint64_t batch = 0;
        lsn at;
    };

    source_state& task_;
    slot_mark mark_;
    std::optional<std::uint64_t> marked_at_;  // the batch before which the slot was made
    std::deque<unconfirmed> unconfirmed_;
    lsn confirmed_;  // durable, in the log of the slot's server
    std::unique_ptr<replication> replication_;
    std::unique_ptr<heartbeat> heartbeat_;
    clock::time_point heartbeat_given_at_ = clock::now();
    clock::time_point attached_at_;
};

}  // namespace weir::connectors::postgres
