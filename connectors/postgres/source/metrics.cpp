#include "connectors/postgres/source/metrics.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace weir::connectors::postgres {
namespace {

constexpr std::int64_t publish_every_us = 1'000'000;
// The server writes a little by itself, and what is written is not always to be read yet.
constexpr std::uint64_t log_slack = 16 << 10;

constexpr std::string_view skipped_help = "Changes skipped because their table is not captured.";

double number(auto value) {
    return static_cast<double>(value);
}

double truth(bool value) {
    return value ? 1 : 0;
}

struct table_counter {
    std::uint64_t changes = 0;
    std::uint64_t published = 0;
};

}  // namespace

struct metrics::state {
    sdk::host host;
    std::string name;
    std::map<std::string, table_counter, std::less<>> tables;
    std::int64_t published_us = 0;
    std::chrono::steady_clock::time_point snapshot_published;
    std::chrono::steady_clock::time_point backfill_published;
    std::size_t backfill_left = 0;
    std::int64_t current_us = 0;  // when nothing was to come last
    bool was_connected = false;

    state(const sdk::host& to, std::string prefix) : host(to), name(std::move(prefix)) {}

    void gauge(std::string_view metric, std::string_view context, std::string_view help,
               double value) const {
        host.gauge(metric, help, value,
                   {{"context", context}, {"name", name}, {"plugin", "postgres"}});
    }
    void counter(std::string_view metric, std::string_view context, std::string_view help,
                 double value) const {
        host.counter(metric, help, value,
                     {{"context", context}, {"name", name}, {"plugin", "postgres"}});
    }

    void publish_stream(const stream_counts& of, std::int64_t now_us) const;
    void publish_queue(const stream_counts& of) const;
    void publish_tables();
    void publish_rows(const snapshot_progress& now) const;
    void publish_chunk(const backfill_progress& now) const;
};

void metrics::state::publish_stream(const stream_counts& of, std::int64_t now_us) const {
    constexpr std::string_view streaming = "streaming";
    const auto since_us = std::max(of.last_commit_us, current_us);
    const auto behind_us = std::max<std::int64_t>(now_us - since_us, 0);
    gauge("debezium_metrics_MilliSecondsBehindSource", streaming,
          "Milliseconds since the last change was committed or the source was last caught up. "
          "Grows while the server is unreachable; -1 before the first change.",
          since_us > 0 ? number(behind_us) / 1000 : -1);
    gauge("debezium_metrics_MilliSecondsSinceLastEvent", streaming,
          "Milliseconds since the last event; -1 before the first event.",
          of.last_event_us > 0 ? number(now_us - of.last_event_us) / 1000 : -1);
    counter("debezium_metrics_TotalNumberOfEventsSeen", streaming,
            "Events produced since the task started.", number(of.events));
    counter("debezium_metrics_NumberOfCommittedTransactions", streaming,
            "Transactions streamed since the task started.", number(of.transactions));
    counter("debezium_metrics_NumberOfEventsFiltered", streaming, "Changes that were filtered out.",
            number(of.filtered));
    counter("debezium_metrics_NumberOfErroneousEvents", streaming,
            "Rows that could not be converted to events.", number(of.erroneous));
    gauge("debezium_metrics_Connected", streaming, "1 if the replication stream is connected.",
          truth(of.connected));
}

void metrics::state::publish_queue(const stream_counts& of) const {
    constexpr std::string_view streaming = "streaming";
    const auto left = of.queue_bytes_max - std::min(of.queue_bytes, of.queue_bytes_max);
    gauge("debezium_metrics_QueueTotalCapacity", streaming,
          "Capacity of the queue of received changes, in bytes.", number(of.queue_bytes_max));
    gauge("debezium_metrics_QueueRemainingCapacity", streaming,
          "Free space in the queue of received changes, in bytes.", number(left));
    gauge("debezium_metrics_CurrentQueueSizeInBytes", streaming,
          "Bytes in the queue of received changes.", number(of.queue_bytes));
    gauge("debezium_metrics_MaxQueueSizeInBytes", streaming,
          "Capacity of the queue of received changes, in bytes.", number(of.queue_bytes_max));
    host.counter("weir_postgres_spilled_transactions_total",
                 "Transactions spilled to disk because of transaction.memory.",
                 number(of.spilled_transactions), {{"name", name}});
    host.counter("weir_postgres_spilled_bytes_total", "Bytes of transactions spilled to disk.",
                 number(of.spilled_bytes), {{"name", name}});
}

void metrics::state::publish_tables() {
    for (auto& [table, count] : tables) {
        if (count.changes == count.published) continue;
        count.published = count.changes;
        host.counter("weir_postgres_table_changes_total",
                     "Changes captured from the table since the task started.",
                     number(count.changes), {{"name", name}, {"table", table}});
    }
}

void metrics::state::publish_rows(const snapshot_progress& now) const {
    for (const auto& each : now.tables) {
        host.gauge("debezium_metrics_RowsScanned", "Rows read from the table.", number(each.rows),
                   {{"context", "snapshot"},
                    {"name", name},
                    {"plugin", "postgres"},
                    {"table", each.name}});
        host.gauge("weir_postgres_snapshot_rows_estimated",
                   "Number of rows in the table as estimated by Postgres; -1 if unknown.",
                   each.rows_estimated, {{"name", name}, {"table", each.name}});
    }
}

// Debezium's are texts, which no sample can be: numbers are told, other keys are not.
void metrics::state::publish_chunk(const backfill_progress& now) const {
    constexpr std::string_view snapshot = "snapshot";
    gauge("debezium_metrics_ChunkId", snapshot, "Number of the latest back-fill chunk.",
          number(now.chunks));
    if (now.chunk_from)
        gauge("debezium_metrics_ChunkFrom", snapshot,
              "Last key before the latest back-fill chunk, if numeric.", *now.chunk_from);
    if (now.chunk_to)
        gauge("debezium_metrics_ChunkTo", snapshot,
              "Last key in the latest back-fill chunk, if numeric.", *now.chunk_to);
}

metrics::metrics(const sdk::host& host, std::string name)
    : state_(std::make_unique<state>(host, std::move(name))) {}

metrics::~metrics() = default;

std::uint64_t& metrics::table_count(std::string_view schema, std::string_view table) {
    return state_->tables[std::string(schema) + "." + std::string(table)].changes;
}

void metrics::publish(std::int64_t now_us) {
    auto& to = *state_;
    const bool has_all = counts_.received.bytes + log_slack >= counts_.log_end.bytes;
    if (counts_.caught_up && has_all) to.current_us = now_us;
    const bool has_turned = counts_.connected != to.was_connected;
    if (!has_turned && now_us - to.published_us < publish_every_us) return;
    to.published_us = now_us;
    to.was_connected = counts_.connected;
    to.publish_stream(counts_, now_us);
    to.publish_queue(counts_);
    to.publish_tables();
    to.counter("debezium_metrics_NumberOfEventsSkipped", "streaming", skipped_help,
               number(counts_.filtered));
}

void metrics::publish_snapshot(const snapshot_progress& now) {
    constexpr std::string_view snapshot = "snapshot";
    auto& to = *state_;
    const auto at = std::chrono::steady_clock::now();
    if (now.running && at - to.snapshot_published < std::chrono::seconds(1)) return;
    to.snapshot_published = at;
    to.gauge("debezium_metrics_SnapshotRunning", snapshot, "1 if a snapshot is running.",
             truth(now.running));
    to.gauge("debezium_metrics_SnapshotCompleted", snapshot, "1 if the snapshot is complete.",
             truth(now.completed));
    to.gauge("debezium_metrics_SnapshotAborted", snapshot, "1 if the snapshot failed.",
             truth(now.aborted));
    to.gauge("debezium_metrics_SnapshotPaused", snapshot, "Always 0; snapshots are never paused.",
             0);
    to.gauge("debezium_metrics_TotalTableCount", snapshot, "Tables in the snapshot.",
             number(now.tables.size()));
    to.gauge("debezium_metrics_RemainingTableCount", snapshot, "Tables that remain to be read.",
             number(now.tables_left()));
    to.gauge("debezium_metrics_SnapshotDurationInSeconds", snapshot,
             "Duration of the snapshot in seconds.", number(now.duration_ms) / 1000);
    to.publish_rows(now);
    to.counter("debezium_metrics_TotalNumberOfEventsSeen", snapshot,
               "Events produced since the task started.", number(now.rows()));
    // A snapshot selects only the rows that it captures.
    to.counter("debezium_metrics_NumberOfEventsSkipped", snapshot, skipped_help, 0);
}

void metrics::publish_backfill(const backfill_progress& now) {
    auto& to = *state_;
    const auto at = std::chrono::steady_clock::now();
    const bool is_recent = at - to.backfill_published < std::chrono::seconds(1);
    if (is_recent && now.tables_left == to.backfill_left) return;
    to.backfill_published = at;
    to.backfill_left = now.tables_left;
    to.host.counter("weir_postgres_backfill_rows_total",
                    "Rows back-filled from tables that were added while streaming.",
                    number(now.rows), {{"name", to.name}});
    to.host.counter("weir_postgres_backfill_chunks_total",
                    "Chunks back-filled from tables that were added while streaming.",
                    number(now.chunks), {{"name", to.name}});
    to.host.gauge("weir_postgres_backfill_tables_left", "Tables that remain to be back-filled.",
                  number(now.tables_left), {{"name", to.name}});
    to.publish_chunk(now);
}

}  // namespace weir::connectors::postgres
