// stream_run: what lasts as long as one connection: the binlog, its transactions and the reads.
#pragma once

#include <mutex>

#include "connectors/mysql/server/binlog_feed.hpp"
#include "connectors/mysql/source/change_writer.hpp"

namespace weir::connectors::mysql {

class stream_run {
  public:
    // All outlive it.
    struct tools {
        task_state& task;
        table_events& events;
        read_requests& requests;
        read_history& history;
        cdc::transaction_log& log;
    };
    // The task is connected, and has a position. It writes no events.
    static result<std::unique_ptr<stream_run>> open(const tools& with);
    stream_run(const tools& with, std::unique_ptr<binlog_feed> feed);

    // Must precede fill().
    void follow_survey() { cascades_.join_stored_keys(); }
    // Writes events until the batch is full or nothing more has come. After a failure the batch is
    // still valid, unless is_open().
    result<> fill(std::chrono::milliseconds timeout);
    // The batch ends within a transaction or a chunk.
    bool is_open() const { return changes_.is_open() || reads_.is_open(); }
    bool is_drained() const { return is_drained_; }
    // Brings the task's position up to date. The batch must not be open.
    void store_position();

    const table_state* reading() const { return reads_.reading(); }
    std::size_t queued_bytes() const { return feed_->queued_bytes(); }
    // Any thread may call it.
    void wake();

  private:
    assembler::callbacks callbacks();
    result<> skip_torn_tail(const error& failure);
    result<> watch_end();
    result<> watch_flushing();
    result<> watch_gtids();
    result<> watch_grants();
    result<> watch_exclusions();
    void watch_filter();
    void repair_stale_tables();
    result<> watch_server();
    result<> watch_replication();
    result<> check_detached(replica_state& replica);
    result<> check_writable();

    task_state& task_;
    table_events& events_;
    std::mutex feed_mutex_;  // for wake() against a new feed
    std::unique_ptr<binlog_feed> feed_;
    cascade_watch cascades_;
    table_binder binder_;
    assembler stream_;
    backfill reads_;
    change_writer changes_;
    std::optional<low_mark> executed_;  // the stream must have these GTIDs at this place
    std::uint32_t torn_file_ = 0;       // the last one whose tail was skipped
    bool is_in_cluster_ = task_.facts.is_mariadb && task_.facts.is_galera();
    bool is_drained_ = false;
    std::int64_t watched_us_ = 0;
    std::int64_t tables_watched_us_ = 0;
};

}  // namespace weir::connectors::mysql
