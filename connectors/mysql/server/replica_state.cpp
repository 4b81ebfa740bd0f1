#include "connectors/mysql/server/replica_state.hpp"

#include <map>
#include <set>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "connectors/mysql/server/catalog.hpp"

namespace weir::connectors::mysql {
namespace {

using named_values = std::vector<std::pair<std::string, std::string>>;

std::string status_query(const session& server) {
    if (server.is_mariadb()) return "SHOW ALL SLAVES STATUS";
    return server.version() < 80022 ? "SHOW SLAVE STATUS" : "SHOW REPLICA STATUS";
}

// Many replicas ignore the system databases, which are never captured.
bool may_hide_changes(std::string_view filter, std::string_view rules) {
    if (rules.empty()) return false;
    if (!filter.contains("ignore")) return true;
    for (const auto each : base::split(rules, ',')) {
        if (!is_system_database(each.substr(0, each.find('.')))) return true;
    }
    return false;
}

std::string filters_in(const named_values& settings) {
    std::set<std::string> names;
    for (const auto& [given, rules] : settings) {
        auto name = base::lower(given);
        const bool is_filter =
            name.starts_with("replicate_") &&
            (name.ends_with("_db") || name.ends_with("_table") || name.ends_with("_ids"));
        const bool skips_marked = name.ends_with("_marked_for_skip") && rules != "REPLICATE";
        if (skips_marked || (is_filter && may_hide_changes(name, rules)))
            names.insert(std::move(name));
    }
    return base::join(names, ", ");
}

// `settings` are the rows of the replica's status.
result<std::string> find_filters(session& server, named_values settings) {
    // These outlast RESET REPLICA ALL.
    const auto global =
        server.query(server.is_mariadb() ? "SHOW GLOBAL VARIABLES LIKE 'replicate%'"
                                         : "SELECT FILTER_NAME, FILTER_RULE FROM "
                                           "performance_schema.replication_applier_global_filters");
    if (!global && global.error().code != server_code::table_denied) return pass(global);
    for (const auto& row : global.value_or(decltype(global)::value_type()))
        settings.emplace_back(row[0], row[1]);
    return filters_in(settings);
}

// Takes the rows of all channels.
void read_status(const named_values& status, replica_state& into) {
    for (const auto& [name, value] : status) {
        const bool runs = value == "Yes";
        if (name.ends_with("_Running")) {
            into.is_applying |= runs;
            into.has_stopped_thread |= !runs;
        }
        if (name.ends_with("_IO_Running")) into.is_receiving |= runs;
        if (name.starts_with("Exec_")) into.progress += value;
    }
    into.is_replica = !status.empty();
}

// What MariaDB shows without the privilege SLAVE MONITOR.
result<> read_counters(session& server, replica_state& into) {
    const auto rows = server.query("SHOW GLOBAL STATUS LIKE 'Slave%'");
    if (!rows) return pass(rows);
    std::map<std::string, std::string> counters;
    for (const auto& row : *rows)
        counters[row[0]] = row[1];
    // The heartbeat and Slave_running describe only the connection without a name.
    const bool has_connection = counters["Slave_heartbeat_period"] != "0.000";
    into.is_applying = counters["Slaves_running"] != "0";
    into.is_hidden = into.is_applying || has_connection || !into.progress.empty();
    into.has_stopped_thread =
        into.is_applying ? has_connection && counters["Slave_running"] == "OFF" : into.is_hidden;
    into.is_receiving = into.is_applying && !into.has_stopped_thread;
    return {};
}

result<> read_mariadb_facts(session& server, replica_state& into) {
    const auto rows = server.query("SELECT @@global.gtid_slave_pos");
    if (!rows) return pass(rows);
    into.progress = rows->front()[0];
    if (auto read = into.can_see_status ? result<>() : read_counters(server, into); !read)
        return read;
    into.is_replica = into.is_applying;
    return {};
}

// SHOW REPLICA STATUS omits the channels of Group Replication. Its secondaries are read-only, but a
// primary stays writable when it is cut off.
result<> read_group_facts(session& server, replica_state& into) {
    const auto group = server.query(
        "SHOW GLOBAL VARIABLES WHERE Variable_name = 'group_replication_group_name' AND Value <> "
        "''");
    if (!group || group->empty()) return group ? result<>() : pass(group);
    const auto members = server.query(
        "SELECT @@global.read_only, "
        "COALESCE(MAX(IF(MEMBER_ID = @@server_uuid, MEMBER_STATE, NULL)), 'OFFLINE'), "
        "SUM(MEMBER_STATE = 'UNREACHABLE') * 2 < COUNT(*), "
        "(SELECT RECEIVED_TRANSACTION_SET FROM performance_schema.replication_connection_status "
        "WHERE CHANNEL_NAME = 'group_replication_applier') "
        "FROM performance_schema.replication_group_members");
    if (!members && members.error().code != server_code::table_denied) return pass(members);
    if (members) {
        const bool is_writable = members->front()[0] == "0";
        const auto& state = members->front()[1];
        if (is_writable && state == "OFFLINE") return {};
        if (state == "ONLINE" && members->front()[2] == "1") {
            into.is_applying |= !is_writable;
            into.received = gtid_set::parse(members->front()[3]).value_or(gtid_set());
            return {};
        }
    }
    into.is_cut_off = true;
    into.fault =
        server.address().text() +
        (members ? " is not online in its replication group, or cannot reach most members, "
                   "so it gets no changes"
                 : " may have left its replication group; grant SELECT on "
                   "performance_schema.replication_group_members and "
                   "performance_schema.replication_connection_status to the user");
    return {};
}

result<> read_galera_facts(session& server, replica_state& into) {
    const auto galera = runs_galera(server);
    if (!galera || !*galera) return galera ? result<>() : pass(galera);
    const auto rows = server.query(
        "SHOW GLOBAL STATUS WHERE Variable_name IN ('wsrep_ready', 'wsrep_cluster_state_uuid', "
        "'wsrep_cluster_conf_id', 'wsrep_incoming_addresses')");
    if (!rows) return pass(rows);
    for (const auto& row : *rows) {
        into.galera_view += row[1] + ' ';
        if (row[0] != "wsrep_ready" || row[1] == "ON") continue;
        into.is_cut_off = true;
        into.fault =
            server.address().text() +
            " is not in the primary component of its Galera cluster, so it gets no changes";
    }
    // The addresses may all be AUTO. Not every user may read this table.
    if (const auto members =
            server.query("SELECT node_uuid FROM mysql.wsrep_cluster_members ORDER BY 1")) {
        for (const auto& row : *members)
            into.galera_view += row[0];
    }
    return {};
}

}  // namespace

result<replica_state> read_replica_state(session& server) {
    replica_state out;
    const auto status = server.query_named(status_query(server));
    if (!status && status.error().code != server_code::privilege_denied) return pass(status);
    out.can_see_status = status.has_value();
    if (status) read_status(*status, out);
    const auto read =
        server.is_mariadb() ? read_mariadb_facts(server, out) : read_group_facts(server, out);
    if (!read) return pass(read);
    if (auto galera = read_galera_facts(server, out); !galera) return pass(galera);
    auto filters = out.is_applying ? find_filters(server, status.value_or(named_values())) : "";
    if (!filters) return pass(filters);
    out.filters = std::move(*filters);
    if (!out.has_stopped_thread) return out;
    // A promoted server may keep its settings, but it is writable and all its threads have stopped.
    const auto is_unpromoted = out.is_applying ? true : is_read_only(server);
    if (!is_unpromoted) return pass(is_unpromoted);
    if (!*is_unpromoted) return out;
    out.fault = server.address().text() + " is a replica that gets no changes from its primary; " +
                status_query(server) + " shows why";
    if (out.is_hidden)
        out.fault += ". If it is no longer a replica, grant SLAVE MONITOR to the user";
    return out;
}

result<std::string> read_filters(session& server) {
    const auto status = server.query_named(status_query(server));
    if (!status && status.error().code != server_code::privilege_denied) return pass(status);
    return find_filters(server, status.value_or(named_values()));
}

result<bool> is_read_only(session& server) {
    const auto rows = server.query("SELECT @@global.read_only");
    if (!rows) return pass(rows);
    if (rows->front()[0] != "0" && rows->front()[0] != "OFF") return true;
    replica_state galera;
    if (auto read = read_galera_facts(server, galera); !read) return pass(read);
    return galera.is_cut_off;
}

result<> await_galera_commits(session& server) {
    if (auto done = server.execute("SET wsrep_sync_wait = 1"); !done) return done;
    if (const auto read = server.query("SELECT 1"); !read)
        return fail(server.address().text() +
                        " has yet to apply the transactions of its cluster: " + read.error().text,
                    error_kind::temporary);
    return server.execute("SET wsrep_sync_wait = DEFAULT");
}

bool runs_galera(std::string_view wsrep_on, std::string_view provider) {
    // Percona XtraDB Cluster has wsrep_on only as a variable of the session.
    return wsrep_on.empty() ? !provider.empty() && provider != "none" : wsrep_on == "ON";
}

result<bool> runs_galera(session& server) {
    const auto rows =
        server.query("SHOW GLOBAL VARIABLES WHERE Variable_name IN ('wsrep_on', 'wsrep_provider')");
    if (!rows) return pass(rows);
    std::map<std::string, std::string> values;
    for (const auto& row : *rows)
        values[row[0]] = row[1];
    const auto& wsrep_on = values["wsrep_on"];
    return runs_galera(wsrep_on, values["wsrep_provider"]);
}

}  // namespace weir::connectors::mysql
