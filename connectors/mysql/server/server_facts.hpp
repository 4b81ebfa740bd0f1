// server_facts: a server's settings and the state of its binlog. The functions block.
#pragma once

#include <functional>
#include <map>
#include <set>

#include "connectors/mysql/model/binlog_point.hpp"
#include "connectors/mysql/server/replica_state.hpp"

namespace weir::connectors::mysql {

struct binlog_file {
    std::string name;
    std::uint64_t size = 0;
    std::uint32_t time = 0;  // of its creation; 0: not read
};

struct server_facts {
    bool is_mariadb = false;
    unsigned long version = 0;  // see session::version()
    std::map<std::string, std::string, std::less<>> variables = {};
    bool can_see_binlog = false;     // it is on, and the user may ask about it
    bool has_closed_binlog = false;  // after an error, although log_bin is ON
    binlog_point end = {};
    std::vector<binlog_file> files = {};
    gtid_set purged = {};                       // MySQL's
    gtid_history history = {};                  // MariaDB's
    std::optional<gtid_set> before_files = {};  // precede the oldest file; nothing: not read
    std::string included_databases = {};        // binlog_do_db
    std::string ignored_databases = {};
    replica_state replica = {};
    std::uint32_t server_id = 0;
    std::int32_t fingerprint = 0;  // also differs between MariaDB servers with one server_id

    // Empty if the server lacks it.
    std::string_view variable(std::string_view name) const;
    bool has_gtids() const { return is_mariadb || variable("gtid_mode") == "ON"; }
    // The replica's progress, if the binlog lacks the transactions that it applies.
    std::optional<std::string> unlogged_progress() const {
        if (variable("log_replica_updates") != "OFF") return std::nullopt;
        return replica.progress;
    }
    // MySQL 9.6 logs cascades, except those that it replicates from older servers.
    bool logs_cascades() const {
        return variable("innodb_native_foreign_keys") == "OFF" && !replica.is_replica;
    }
    // Null if the file is the last one, or unknown.
    const binlog_file* file_after(std::string_view name) const;
    // Whether a crash of the machine can leave commits only in InnoDB, and no GTID shows that. If
    // InnoDB does not sync its commits either, the operator has given up such crashes.
    bool may_lose_logged_commits() const {
        const auto flushing = variable("innodb_flush_log_at_trx_commit");
        return (is_mariadb || !has_gtids()) && variable("sync_binlog") != "1" &&
               (flushing == "1" || flushing == "3");
    }
    bool flushes_lazily() const { return variable("innodb_flush_log_at_trx_commit") == "0"; }
    bool is_galera() const { return runs_galera(variable("wsrep_on"), variable("wsrep_provider")); }
    bool has_node_gtids() const { return is_galera() && variable("wsrep_gtid_mode") == "OFF"; }
    // Whether a transaction with this server id was made here. Galera nodes may share an id.
    bool is_origin_of(std::uint32_t id) const { return id == server_id && !is_galera(); }
    bool has_transactions_of(const server_facts& other) const {
        return is_mariadb ? history.contains(other.history) : end.gtids.contains(other.end.gtids);
    }
    // By binlog_do_db or binlog_ignore_db.
    bool hides_database(std::string_view name) const;
    bool has_file(const std::string& name) const;
    // The server writes this id (MariaDB) or UUID (MySQL) into the GTIDs that it assigns.
    std::string_view gtid_origin() const {
        return variable(is_mariadb ? "server_id" : "server_uuid");
    }
    // MySQL's server_uuid, or MariaDB's server_id with the name of a Galera node.
    std::string identity() const;
};
result<server_facts> read_server_facts(session& server);
result<std::int32_t> read_fingerprint(session& server);

// A session with the only host, or with the first writable one. A former primary that is writable
// again gives way to a later host that has all its transactions and more, or that `prefers`
// chooses.
using host_preference = std::function<bool(const server_facts& later, const server_facts& first)>;
result<std::unique_ptr<session>> open_server(const connection_settings& login,
                                             const host_preference& prefers = {});
// Fails if the session reaches another server, as it may through a proxy.
result<std::unique_ptr<session>> open_same_server(const connection_settings& login,
                                                  const server_address& address,
                                                  const std::string& identity,
                                                  std::chrono::seconds timeout);

// The end of the binlog, without its GTIDs. Nothing later is visible to a read before this call.
result<binlog_place> read_binlog_end(session& server);
// When the server started, in seconds by its own clock. A slow link may make the result late.
result<std::int64_t> read_start_time(session& server);
// MySQL's gtid_executed.
result<gtid_set> read_executed_gtids(session& server);
// The XIDs of the XA transactions that are prepared or still committing, as the binlog names them.
result<std::set<std::string>> read_prepared_xids(session& server);
// The transactions before this place of a MariaDB's binlog.
result<gtid_set> read_gtids_at(session& server, const std::string& file, std::uint64_t offset);
// The transactions before this file of the binlog.
result<gtid_set> read_gtids_before(session& server, const std::string& file);

}  // namespace weir::connectors::mysql
