// chunk_reader: a thread that reads one table at a time, in chunks between two marks (README.md).
// Its functions are for the task's thread.
#pragma once

#include <condition_variable>
#include <deque>
#include <mutex>
#include <thread>

#include "connectors/mysql/server/catalog.hpp"
#include "connectors/mysql/server/charset_catalog.hpp"
#include "connectors/mysql/snapshot/mariadb_view.hpp"
#include "connectors/mysql/snapshot/row_query.hpp"
#include "connectors/mysql/snapshot/window.hpp"
#include "connectors/mysql/values/relation_of.hpp"

namespace weir::connectors::mysql {

struct read_job {
    table_name table;
    bool reads_rows = true;  // otherwise only the definition
    std::vector<std::string> after = {};
    std::string condition = {};  // SQL
    low_mark floor = {};         // every low mark must contain it
    // For the initial snapshot: its tables, in order.
    std::shared_ptr<const std::vector<table_name>> snapshot = {};
};

struct chunk {
    low_mark low = {};
    binlog_place high = {};
    // Has no columns if the table does not exist.
    std::shared_ptr<const table_definition> definition = {};
    std::vector<cdc::cell> cells = {};  // row after row
    arena memory = {};
    std::vector<std::string> last_key = {};
    row_flaws flaws = {};
    bool is_view = false;     // see described_table
    std::string engine = {};  // likewise
    std::optional<constrained_columns> constraints = {};
    std::vector<computed_column> computed = {};  // empty without column rules
    bool ends_table = false;
    bool ends_snapshot = false;  // no later table of the snapshot has rows
    std::optional<error> failure = {};

    std::size_t rows() const {
        return cells.empty() ? 0 : cells.size() / definition->columns.size();
    }
};

struct reader_settings {
    connection_settings login;
    server_address address;
    std::string identity;  // of the server that the stream comes from
    bool has_gtids = true;
    std::uint64_t chunk_rows = 0;
    const cdc::event_options& events;     // outlives the reader
    std::function<void()> on_chunk = {};  // called on the reader's thread
};

class chunk_reader {
  public:
    explicit chunk_reader(reader_settings settings) : settings_(std::move(settings)) {}
    ~chunk_reader() { cancel(); }

    // Cancels the earlier job.
    void start(read_job job);
    void cancel();
    // Null if none has come in time. A failure or the table's end is the job's last chunk.
    std::unique_ptr<chunk> take(std::chrono::milliseconds timeout);

  private:
    result<> run(const read_job& job);
    result<std::unique_ptr<session>> connect() const;
    bool add_row(const row_query& query, std::span<const std::string_view> row, chunk& into) const;
    result<> read_keyed(const read_job& job, const row_query& query);
    result<> read_keyless(const read_job& job, const row_query& query);
    // Returns false if the job is cancelled.
    bool pause();
    result<> await_inserts(const table_name& table);
    result<> lock_archive(const table_name& table, session& locker);
    result<low_mark> open_view(const read_job& job, bool wants_view_place);
    result<low_mark> open_locked_view(const read_job& job);
    result<low_mark> try_view(const table_name& table, bool wants_view_place);
    result<session*> second_session();
    result<> end_table(const read_job& job, std::unique_ptr<chunk> last);
    result<> give(std::unique_ptr<chunk> next);

    reader_settings settings_;
    charset_catalog charsets_;
    visible_place visible_;
    std::string engine_;                              // of the job's table
    std::optional<constrained_columns> constraints_;  // likewise
    std::vector<computed_column> computed_;           // likewise
    std::vector<std::uint16_t> chosen_key_;  // the record key, unless it is the table's own
    session_zone zone_ = session_zone::utc;  // of server_
    std::unique_ptr<session> second_;
    std::mutex mutex_;  // for what follows, and for replacing the sessions
    std::condition_variable changed_;
    std::unique_ptr<session> server_;
    std::deque<std::unique_ptr<chunk>> ready_;
    bool is_cancelled_ = false;
    bool has_finished_ = true;
    std::thread thread_;
};

}  // namespace weir::connectors::mysql
