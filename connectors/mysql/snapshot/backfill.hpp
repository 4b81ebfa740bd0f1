// backfill: performs the tables' pending reads, and places their chunks in the stream (README.md).
// It lasts as long as one connection to the server.
#pragma once

#include "connectors/mysql/snapshot/chunk_reader.hpp"
#include "connectors/mysql/tables/table_events.hpp"

namespace weir::connectors::mysql {

// The SQL of a request's condition for this table. The error is a sentence.
std::expected<std::string, std::string> condition_sql(std::string_view condition,
                                                      const cdc::table_schema& schema,
                                                      const cdc::column_rules& rules);

class backfill {
  public:
    // All outlive it.
    struct tools {
        task_state& task;
        table_events& events;
        read_history& history;
        const assembler& stream;
    };
    backfill(const tools& with, std::function<void()> on_chunk);

    // Between transactions: writes the rows that are due, until the batch is full. Returns whether
    // it has done anything. It waits up to `timeout` if the stream must wait too.
    result<bool> step(std::chrono::milliseconds timeout);
    // The rows that were written must not be committed without the next ones.
    bool is_open() const { return is_open_; }
    bool holds_stream() const;
    // Null if no table is being read.
    const table_state* reading() const { return job_ ? job_->table : nullptr; }

    // Whether the table's read will deliver the effect of this transaction's changes.
    bool skips_changes(const table_state& table, const logged_commit& by) const;
    // For each change that is skipped for this reason, or has become a record.
    void note_change(const table_state& table, const logged_commit& by,
                     std::span<const cdc::cell> before, std::span<const cdc::cell> after);

  private:
    struct job {
        table_state* table = nullptr;
        std::uint64_t epoch = 0;
        std::int64_t began_us = 0;
        std::uint64_t lossy_count = 0;  // of the table, when the job began
        change_window window = change_window();
        bool has_marks = false;
        bool has_rows = false;  // of the table, also before a restart
    };

    bool start_next();
    void start(table_state& table);
    void drop_job();
    void restart_job();
    void fail_job(const error& failure);
    // Ends the job and its request, which another attempt would not help.
    void fail_request(const std::string& reason);
    bool is_outdated(const table_definition& definition) const;
    void drop_changed_rows();
    bool begin_chunk();
    void write_rows();
    cdc::snapshot_marker marker_of(bool ends_table) const;
    void end_chunk();
    void end_read();

    tools with_;
    std::shared_ptr<const std::vector<table_name>> snapshot_;
    std::optional<job> job_;
    std::unique_ptr<chunk> chunk_;
    bool is_writing_ = false;  // chunk_
    bool is_open_ = false;
    std::size_t next_row_ = 0;
    std::string excluded_;
    std::uint64_t idle_version_ = 0;  // of the tables, when no read could start
    std::int64_t idle_until_us_ = 0;
    chunk_reader reader_;
};

}  // namespace weir::connectors::mysql
