// assembler: collects binlog events into committed transactions, and keeps the place in the binlog.
// Pure, apart from the files to which large transactions are spilled.
//
// - It keeps only the events of wanted tables, and DDL.
// - A prepared XA transaction stays until its XA COMMIT. Meanwhile a reader must resume before it,
//   and the assembler then skips what was delivered.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <set>
#include <utility>

#include "connect/cdc/stream/transaction_log.hpp"
#include "connectors/mysql/binlog/event.hpp"
#include "connectors/mysql/binlog/statement.hpp"
#include "connectors/mysql/binlog/statement_maps.hpp"
#include "connectors/mysql/model/binlog_point.hpp"
#include "connectors/mysql/model/error.hpp"

namespace weir::connectors::mysql {

// Changes that the binlog does not have as whole rows.
struct missing_rows {
    std::optional<table_name> table;   // nothing: any table
    std::string reason;                // continues "the transaction "
    bool is_statement = false;         // so its triggers and functions may have written any table
    std::set<std::string> calls = {};  // the names that may be stored functions
    // The source reads a table after its CREATE, so only the query's side effects are missing.
    bool is_new_table = false;

    auto operator<=>(const missing_rows&) const = default;
};

// How much of its first transaction Debezium has delivered: whole events, and rows of the next one.
struct taken_over {
    std::uint64_t events = 0;
    std::uint64_t rows = 0;
    std::string id = {};   // its transaction_id, if that is a GTID
    bool has_end = false;  // it has delivered the commit too

    // It may have stopped between the records of its last row.
    cdc::earlier_delivery delivery_of(std::uint64_t event, std::uint64_t row) const {
        const std::pair end(events, rows);
        if (std::pair(event, row + 1) == end) return cdc::earlier_delivery::first_record;
        return std::pair(event, row) < end ? cdc::earlier_delivery::all
                                           : cdc::earlier_delivery::none;
    }
};

struct transaction {
    gtid id;
    std::int64_t committed_us = 0;
    std::uint32_t first_map_s = 0;  // the time of its first table map; 0: it has none
    std::uint32_t thread = 0;       // 0: not known
    std::uint32_t server_id = 0;
    binlog_place begin = {};
    binlog_place end = {};
    std::string xid = {};              // of an XA COMMIT or XA ROLLBACK
    std::string prepare_file = {};     // has the rows of an XA COMMIT
    bool lacks_prepare = false;        // an XA COMMIT whose rows precede the stream
    bool undoes_earlier_rows = false;  // it rolls back rows from before the start offset
    std::set<missing_rows> missing = {};
    doubtful_tables doubts = {};
    std::vector<statement> ddl = {};          // precedes the rows
    std::optional<taken_over> takeover = {};  // counts the events of next_event()
};

struct stream_start {
    binlog_point from;
    // Set if `from` precedes a prepared transaction: the end of what was delivered.
    std::optional<binlog_point> delivered = {};
    bool by_gtid = true;
    bool is_same_server = true;               // that wrote the files of the points
    std::optional<taken_over> takeover = {};  // counts the events from BEGIN on, which is at `from`
    // MariaDB's GTIDs can go back or repeat, so a place shows better what was delivered. Set only
    // if the server still has the binlog file that was read.
    bool prefers_places = false;
    gtid_history history = {};  // MariaDB's transactions that the source has not missed
    bool finds_missed = false;  // compares it with the transactions that the server skips
    bool is_mariadb = false;
};

class assembler {
  public:
    struct callbacks {
        // Takes a table map without its prefix. The answer lives as long as its pointer.
        std::function<result<std::shared_ptr<const table_interest>>(std::string_view)> find_table;
        std::function<result<std::string>(std::string text, std::uint32_t collation)> to_utf8;
    };
    assembler(stream_start start, cdc::transaction_log& log, callbacks ask);
    ~assembler();
    assembler(const assembler&) = delete;
    assembler& operator=(const assembler&) = delete;

    // Takes an event as the server sends it. Must not be called while committed() is not null.
    result<> add(std::string_view bytes);

    // The first event of a connection always has a checksum.
    void expect_new_connection() { has_checksums_ = true; }

    const transaction* committed() const { return is_committed_ ? &current_.facts : nullptr; }
    // Its table maps and row events, each with its offset; nothing after the last.
    result<std::optional<cdc::logged_message>> next_event();
    // The transaction is delivered.
    void finish();

    // The end of the last transaction that this connection has passed.
    const binlog_point& cursor() const { return cursor_; }
    // Its place; zero until the server has named its file.
    binlog_place place() const { return {file_, file_ == 0 ? 0 : cursor_.offset}; }
    // The end of what was delivered.
    const binlog_point& reached() const { return delivered_ ? *delivered_ : cursor_; }
    // Where a reader must resume, if that is before reached().
    const binlog_point* earlier_start() const;
    // The server has sent a transaction or a heartbeat.
    bool is_accepted() const { return is_accepted_; }
    // The transaction that Debezium has begun is yet to end.
    bool awaits_takeover() const { return start_.takeover.has_value(); }
    // The XIDs of the last XA COMMITs, which the server may still be applying.
    const std::deque<std::string>& recent_xa_commits() const { return xa_commits_; }
    const gtid_history& history() const { return start_.history; }
    // A transaction that precedes the stream on a new server, but is not in the history. Each is
    // returned once.
    std::optional<gtid> take_missed() { return std::exchange(missed_, std::nullopt); }
    // Adds transactions that are known to precede the cursor.
    void add_passed(const gtid_set& passed) { cursor_.gtids.add(passed); }

  private:
    struct open_transaction {
        transaction facts;
        std::uint32_t log = 0;   // its number in the transaction_log; 0: none is open
        bool has_begun = false;  // it ends with a commit, not with its first statement
        bool is_uncommitted_alter = false;
        std::map<std::string, std::uint32_t> savepoints = {};
        std::uint32_t part = 0;    // of the log, since the last savepoint
        std::uint64_t events = 0;  // since its BEGIN
        std::uint64_t kept_events = 0;
        std::map<std::uint32_t, std::uint64_t> kept_before = {};  // kept_events at each savepoint
        binlog_point before = {};                                 // set when it is prepared
    };
    using prepared_list = std::vector<std::pair<std::string, open_transaction>>;

    result<std::string_view> without_checksum(std::string_view bytes);
    void advance(const event& next);
    result<> dispatch(std::string_view bytes, const event& next);
    result<> add_content(std::string_view bytes, const event& next);
    result<> add_gtid_list(const event& next);
    result<> count_event(const event& next);
    void begin(gtid_event first, const event& next);
    result<> add_query(const event& next);
    result<> add_statement(statement parsed);
    void undo_events(std::uint64_t kept);
    result<> add_table_map(std::string_view bytes, const event& next);
    result<> add_rows(std::string_view bytes, const event& next);
    prepared_list::iterator find_prepared(const std::string& xid);
    result<> prepare(const event& next);
    void end_prepared(const statement& parsed);
    result<> keep(std::string_view bytes);
    void commit();
    // Otherwise the GTIDs of delivered_ decide.
    bool skips_by_place() const { return !start_.by_gtid || start_.prefers_places; }
    bool precedes_delivered(const gtid& id) const;
    void forget_delivered();
    void discard();
    std::unexpected<error> damaged(const event& next) const;

    stream_start start_;
    cdc::transaction_log& log_;
    callbacks ask_;
    bool has_checksums_ = true;
    binlog_point cursor_;
    std::uint32_t file_ = 0;    // the number of the cursor's
    std::uint64_t offset_ = 0;  // of the next event
    std::uint64_t event_offset_ = 0;
    std::optional<binlog_point> delivered_;
    std::optional<gtid> missed_;
    open_transaction current_;
    bool is_committed_ = false;
    bool is_accepted_ = false;
    std::uint32_t last_number_ = 0;  // of logs and their parts
    statement_maps maps_;
    prepared_list prepared_;  // by XID, oldest first
    std::deque<std::string> xa_commits_;
};

}  // namespace weir::connectors::mysql
