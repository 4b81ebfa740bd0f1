// position: what the source stores with its records, as JSON (FORMAT.md). Pure.
#pragma once

#include "connect/abi/plugin.h"
#include "connectors/mysql/binlog/assembler.hpp"
#include "connectors/mysql/source/filter_watch.hpp"
#include "connectors/mysql/tables/table_state.hpp"

namespace weir::connectors::mysql {

// What was delivered when the stream turned to the transactions of another server.
struct handover {
    std::uint32_t server_id = 0;
    gtid_set gtids = {};
    gtid_history history = {};
};

// A transaction of a Galera cluster, as the next one of its domain after `before`.
struct cluster_commit {
    gtid_set before = {};
    std::uint32_t domain = 0;
    std::int64_t time_s = 0;
};

struct position {
    // The end of what was delivered. Nothing before the first start, and after a reset.
    std::optional<binlog_point> reached = {};
    std::optional<binlog_point> resume = {};  // before a prepared XA transaction
    bool by_gtid = true;
    std::string server = {};                   // that wrote the files; empty after a takeover
    std::optional<std::string> unlogged = {};  // that server's unlogged_progress()
    std::string unlogged_server = {};  // has applied undelivered transactions without logging them
    bool awaits_logging = false;       // the last server that the source has tried did not log
    bool has_node_gtids = false;       // that server is a Galera node without wsrep_gtid_mode
    bool was_replica = false;          // and has not been writable since
    bool is_arriving = false;          // it has moved to that server, and has yet to catch up
    gtid_history history = {};
    std::vector<handover> handovers = {};              // the last few; see late_changes.hpp
    std::optional<std::uint32_t> last_server_id = {};  // of the last delivered transaction
    std::optional<cluster_commit> last_commit = {};    // see galera.hpp
    std::optional<taken_over> takeover = {};
    // The end of the binlog at a takeover. The foreign keys before it are not known.
    std::optional<binlog_point> taken_at = {};
    bool has_surveyed = false;  // the tables were listed, so an unknown one is new
    bool has_snapshot_rows = false;
    bool replaces_rows = false;  // `weir reset` has asked for truncate events
    std::string origin = {};     // for the header of definition events
    std::string key_salt = {};
    std::uint32_t last_table_id = 0;
    // Tables that a restart or crash may have changed. They are read again after the backlog.
    std::vector<table_name> stale_tables = {};
    // innodb_flush_log_at_trx_commit has been 0 since the server's start.
    bool has_flushed_lazily = false;
    bool has_unsynced_binlog = false;  // the same for server_facts::may_lose_logged_commits()
    filter_watch filter = {};
    std::string doubt = {};            // why any topic may lack changes
    bool has_unchecked_rules = false;  // it may have missed the rename of a hidden column
};

// Keeps what must be the same in the next snapshot: the salt of the keys, and unique table ids.
// Also keeps has_unchecked_rules, because a snapshot does not correct a rule.
position after_reset(const position& before, bool replaces_rows);

// Copies what a failed attempt to connect has found, and the server may forget. Returns whether
// anything has changed.
bool copy_findings(const position& from, position& into);

struct stored_positions {
    position stream;
    std::vector<table_state> tables = {};
};

inline constexpr std::string_view stream_partition = R"({"source":"binlog"})";
std::string partition_of(const table_name& name);
std::string offset_of(const position& at);
std::string offset_of(const table_state& table);

// Skips the host's own partitions.
result<stored_positions> read_positions(std::span<const weir_position> positions);

}  // namespace weir::connectors::mysql
