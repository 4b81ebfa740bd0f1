// source_state: what the parts of a source's task share. It belongs to the thread that polls;
// another one may only stop the task.
#pragma once

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <stop_token>

#include "connect/sdk/source.hpp"
#include "connectors/postgres/source/open_stream.hpp"
#include "connectors/postgres/source/server_watch.hpp"
#include "connectors/postgres/source/stream_events.hpp"

namespace weir::connectors::postgres {

enum class source_phase : std::uint8_t { closed, claiming, snapshot, streaming, ended };

struct source_state {
    source_state(const sdk::host& given_host, source_settings given_settings,
                 stored_position given_position);

    void request_stop();
    // Ends early after request_stop().
    void wait(std::chrono::milliseconds timeout);
    survey_history history();
    // Null if there is no back-fill.
    backfill* backfilling() const { return events ? events->backfilling() : nullptr; }
    backfill_state current_queue() const;

    sdk::host host;
    source_settings settings;
    stored_position stored;  // starts as what the host has stored
    column_memory columns;
    bool distinct_keys;
    postgres::metrics metrics;
    server_watch watch;
    std::stop_source stop;

    source_phase phase = source_phase::closed;
    std::optional<position> given;  // the last position that the host got
    type_map types;
    std::unique_ptr<event_writer> writer;
    opened_stream opened;
    std::unique_ptr<exact_events> exact;
    std::unique_ptr<stream_events> events;

    std::uint64_t batches = 0;  // that the host got
    std::uint64_t committed_batches = 0;
    std::vector<weir_position> positions;  // of the current batch
    bool tables_are_due = false;           // stored.tables has changed since the last position

  private:
    std::mutex stop_mutex_;
    std::condition_variable_any stop_woken_;
};

}  // namespace weir::connectors::postgres
