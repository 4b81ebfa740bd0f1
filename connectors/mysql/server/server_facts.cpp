#include "connectors/mysql/server/server_facts.hpp"

#include <algorithm>

#include "base/text/java_hash.hpp"
#include "base/text/lists.hpp"
#include "base/text/numbers.hpp"
#include "base/text/unicode_case.hpp"

namespace weir::connectors::mysql {
namespace {

constexpr std::chrono::seconds answer_timeout{60};

std::uint64_t offset_of(const std::string& text) {
    return base::parse_number<std::uint64_t>(text).value_or(0);
}

// MySQL 8.2 has renamed the statement, and 8.4 lacks the old one.
result<session::text_rows> show_binlog_status(session& server) {
    return server.query(server.is_mariadb() || server.version() < 80200 ? "SHOW MASTER STATUS"
                                                                        : "SHOW BINARY LOG STATUS");
}

result<gtid_set> parsed_gtids(std::string_view text) {
    auto out = gtid_set::parse(text);
    if (!out) return fail("the server has sent an invalid set of GTIDs");
    return std::move(*out);
}

result<server_facts> read_variables(session& server) {
    server_facts out = {.is_mariadb = server.is_mariadb(), .version = server.version()};
    const auto rows = server.query(
        "SHOW GLOBAL VARIABLES WHERE Variable_name IN ('version', 'server_id', 'server_uuid', "
        "'hostname', 'port', 'gtid_mode', 'log_bin', "
        "'binlog_format', 'binlog_row_image', 'binlog_row_metadata', 'binlog_expire_logs_seconds', "
        "'sync_binlog', 'binlog_storage_engine', 'binlog_optimize_thread_scheduling', "
        "'log_slave_updates', 'log_replica_updates', 'slave_preserve_commit_order', "
        "'replica_preserve_commit_order', 'slave_run_triggers_for_rbr', 'wsrep_provider', "
        "'slave_parallel_workers', 'replica_parallel_workers', 'lower_case_table_names', "
        "'binlog_row_value_options', 'innodb_flush_log_at_trx_commit', "
        "'innodb_native_foreign_keys', 'wsrep_on', 'wsrep_node_name', 'wsrep_gtid_mode')");
    if (!rows) return pass(rows);
    for (const auto& row : *rows) {
        auto name = row[0];
        if (const auto at = name.find("slave"); at != name.npos) name.replace(at, 5, "replica");
        out.variables[name] = row[1];
    }
    out.server_id = base::parse_number<std::uint32_t>(out.variable("server_id")).value_or(0);
    out.fingerprint = base::java_hash(
        out.identity().append(out.variable("hostname")).append(out.variable("port")));
    return out;
}

result<> read_binlog_facts(session& server, server_facts& into) {
    // The GTIDs come first, so that all their transactions precede the offset.
    const auto sets =
        server.query(into.is_mariadb ? "SELECT @@global.gtid_binlog_pos, @@global.gtid_binlog_state"
                                     : "SELECT @@global.gtid_executed, @@global.gtid_purged");
    if (!sets) return pass(sets);
    const auto status = show_binlog_status(server);
    if (!status && status.error().code != server_code::privilege_denied) return pass(status);
    into.has_closed_binlog = status && status->empty() && into.variable("log_bin") == "ON";
    if (!status || status->empty()) return {};
    const auto& row = status->front();
    into.can_see_binlog = true;
    into.end = {.gtids = {}, .file = row[0], .offset = offset_of(row[1])};
    into.included_databases = row[2];
    into.ignored_databases = row[3];
    const auto files = server.query("SHOW BINARY LOGS");
    if (!files) return pass(files);
    // The GTIDs of MySQL's status row lack the transactions that are logged but still committing.
    auto executed = parsed_gtids(row.size() > 4 && !into.is_mariadb ? row[4] : sets->front()[0]);
    auto purged = parsed_gtids(into.is_mariadb ? "" : sets->front()[1]);
    if (into.is_mariadb) into.history = gtid_history(sets->front()[1]);
    if (!executed || !purged) return pass(executed ? purged : executed);
    into.end.gtids = std::move(*executed);
    into.purged = std::move(*purged);
    if (!into.is_mariadb) into.before_files = into.purged;
    for (const auto& each : *files) {
        // The size of an encrypted file includes a header that offsets do not count.
        const std::uint64_t header = each.size() > 2 && each[2] == "Yes" ? 512 : 0;
        into.files.push_back({each[0], std::max(offset_of(each[1]), header) - header});
    }
    return {};
}

// The later one is read first, so that a replica which keeps up never seems to be ahead.
bool is_better(session& later, session& first, const host_preference& prefers) {
    const auto other = read_server_facts(later);
    const auto known = read_server_facts(first);
    // A host that still receives from a primary was not promoted, even if it has extra GTIDs.
    if (!other || !known || other->replica.is_receiving) return false;
    if (prefers && prefers(*other, *known)) return true;
    if (known->end.gtids.empty()) return false;
    return other->has_transactions_of(*known) && !known->has_transactions_of(*other);
}

}  // namespace

std::string_view server_facts::variable(std::string_view name) const {
    const auto found = variables.find(name);
    return found == variables.end() ? std::string_view() : found->second;
}

bool server_facts::hides_database(std::string_view name) const {
    const bool ignores_case = !is_mariadb && variable("lower_case_table_names") != "0";
    const auto lists = [&](const std::string& names) {
        return std::ranges::any_of(base::split(names, ','), [&](std::string_view each) {
            return ignores_case ? base::equals_in_any_case(each, name) : each == name;
        });
    };
    return included_databases.empty() ? lists(ignored_databases) : !lists(included_databases);
}

bool server_facts::has_file(const std::string& name) const {
    return std::ranges::count(files, name, &binlog_file::name) > 0;
}

// The nodes of a Galera cluster often share their server_id.
std::string server_facts::identity() const {
    std::string out(gtid_origin());
    if (is_mariadb && is_galera()) out.append("/").append(variable("wsrep_node_name"));
    return out;
}

result<server_facts> read_server_facts(session& server) {
    auto read = read_variables(server);
    if (!read) return read;
    auto& out = *read;
    if (auto done = read_binlog_facts(server, out); !done) return pass(done);
    auto replica = read_replica_state(server);
    if (!replica) return pass(replica);
    out.replica = std::move(*replica);
    return read;
}

result<std::int32_t> read_fingerprint(session& server) {
    const auto facts = read_variables(server);
    if (!facts) return pass(facts);
    return facts->fingerprint;
}

result<std::unique_ptr<session>> open_same_server(const connection_settings& login,
                                                  const server_address& address,
                                                  const std::string& identity,
                                                  std::chrono::seconds timeout) {
    auto server = session::open(login, address, timeout);
    const auto facts = server ? read_variables(**server) : pass(server);
    if (!facts) return pass(facts);
    if (facts->identity() == identity) return server;
    return fail(
        address.text() + " leads to different servers; name one server, not a load balancer",
        error_kind::temporary);
}

result<std::unique_ptr<session>> open_server(const connection_settings& login,
                                             const host_preference& prefers) {
    if (login.hosts.size() == 1) return session::open(login, login.hosts.front(), answer_timeout);
    std::string reasons;
    std::string advice;
    std::unique_ptr<session> chosen;
    for (const auto& each : login.hosts) {
        auto opened = session::open(login, each, answer_timeout);
        const auto refuses_writes = opened ? is_read_only(**opened) : pass(opened);
        if (refuses_writes && !*refuses_writes) {
            if (!chosen || is_better(**opened, *chosen, prefers)) chosen = std::move(*opened);
            continue;
        }
        if (refuses_writes) advice = ". To use a read-only server, name it alone in dsn";
        reasons += (reasons.empty() ? "" : "; ") +
                   (refuses_writes ? each.text() + " is read-only" : refuses_writes.error().text);
    }
    if (chosen) return chosen;
    return fail("no host is writable: " + reasons + advice, error_kind::temporary);
}

result<binlog_place> read_binlog_end(session& server) {
    const auto status = show_binlog_status(server);
    if (!status) return pass(status);
    if (status->empty()) return fail("the server's binlog is off", error_kind::temporary);
    return binlog_place{file_number(status->front()[0]), offset_of(status->front()[1])};
}

result<std::int64_t> read_start_time(session& server) {
    constexpr int attempts_max = 10;
    auto before = server.query("SELECT UNIX_TIMESTAMP()");
    for (int attempt = 1;; ++attempt) {
        const auto uptime = before ? server.query("SHOW GLOBAL STATUS LIKE 'Uptime'") : before;
        const auto now = uptime ? server.query("SELECT UNIX_TIMESTAMP()") : uptime;
        if (!now) return pass(now);
        // The difference is exact if both were read in the same second.
        if (*std::exchange(before, now) != *now && attempt < attempts_max) continue;
        return static_cast<std::int64_t>(offset_of(now->front()[0]) -
                                         (uptime->empty() ? 0 : offset_of(uptime->front()[1])));
    }
}

result<gtid_set> read_executed_gtids(session& server) {
    const auto rows = server.query("SELECT @@global.gtid_executed");
    return rows ? parsed_gtids(rows->front()[0]) : pass(rows);
}

result<std::set<std::string>> read_prepared_xids(session& server) {
    const auto rows = server.query("XA RECOVER");
    if (!rows) return pass(rows);
    std::set<std::string> out;
    for (const auto& row : *rows) {
        const std::string_view parts = row[3];
        const auto global_size = std::min<std::size_t>(offset_of(row[1]), parts.size());
        out.insert(xid_text(parts.substr(0, global_size), parts.substr(global_size)));
    }
    return out;
}

const binlog_file* server_facts::file_after(std::string_view name) const {
    const auto found = std::ranges::find(files, name, &binlog_file::name);
    return files.end() - found > 1 ? &found[1] : nullptr;
}

result<gtid_set> read_gtids_at(session& server, const std::string& file, std::uint64_t offset) {
    const auto call = "BINLOG_GTID_POS(" + quoted_text(file) + ", " + std::to_string(offset) + ")";
    const auto rows = server.query("SELECT COALESCE(" + call + ", '?')");
    if (!rows) return pass(rows);
    if (rows->front()[0] == "?")
        return fail("the server's binlog has no event at " + file + ":" + std::to_string(offset),
                    error_kind::gap);
    return parsed_gtids(rows->front()[0]);
}

result<gtid_set> read_gtids_before(session& server, const std::string& file) {
    if (server.is_mariadb()) return read_gtids_at(server, file, first_event_offset);
    // The second event of each file lists them in its last column.
    const auto rows = server.query("SHOW BINLOG EVENTS IN " + quoted_text(file) + " LIMIT 1, 1");
    if (!rows) return pass(rows);
    return gtid_set::parse(rows->empty() ? "" : rows->front().back()).value_or(gtid_set());
}

}  // namespace weir::connectors::mysql
