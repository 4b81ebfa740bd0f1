#include "connectors/mysql/verify/cutover_survey.hpp"

#include <algorithm>
#include <set>

#include "base/text/lists.hpp"
#include "base/text/numbers.hpp"
#include "connectors/mysql/server/replica_state.hpp"
#include "connectors/mysql/verify/create_text.hpp"

namespace weir::connectors::mysql::verify {
namespace {

constexpr unsigned lock_wait_timeout_code = 1205;
constexpr std::chrono::seconds probe_timeout{5};

// Returns a sentence, or nothing if no transaction has written to one of the tables.
result<std::string> find_writer(session& server, const std::vector<table_name>& tables) {
    // This needs the privilege PROCESS, and does not say which tables are written. The list is
    // outdated while others poll it, and then lacks this session's transaction.
    if (auto begun = server.execute("START TRANSACTION WITH CONSISTENT SNAPSHOT"); !begun)
        return pass(begun);
    const auto idle = server.query(
        "SELECT 1 FROM information_schema.INNODB_TRX HAVING SUM(trx_rows_modified > 0) = 0 AND "
        "SUM(trx_mysql_thread_id = CONNECTION_ID()) > 0");
    if (auto ended = server.execute("COMMIT"); !ended) return pass(ended);
    if (idle && !idle->empty()) return "";
    auto done = server.execute("SET SESSION innodb_lock_wait_timeout = 1");
    for (const auto& each : tables) {
        // A locking read waits for a written row. At this level, it releases each row that it
        // skips.
        if (done) done = server.execute("SET TRANSACTION ISOLATION LEVEL READ COMMITTED");
        if (done)
            done = server.execute("SELECT 1 FROM " + quoted_name(each) +
                                  " USE INDEX () WHERE RAND() < 0 LOCK IN SHARE MODE");
        if (!done && done.error().code == lock_wait_timeout_code)
            return "an open transaction has written or locked rows of " + each.text();
    }
    if (!done) return pass(done);
    return "";
}

// In a cluster with several writable nodes, each knows only its own open transactions.
result<std::string> find_any_writer(session& server, const connection_settings& login,
                                    const std::vector<table_name>& tables) {
    auto found = find_writer(server, tables);
    for (const auto& each : login.hosts) {
        if (!found || !found->empty()) break;
        if (each.text() == server.address().text()) continue;
        // refuse_rivals() has reported a refused login, and a host that is down has no writers.
        if (const auto probe = session::open(login, each, probe_timeout);
            !probe || is_read_only(**probe).value_or(true))
            continue;
        const auto other = session::open(login, each, std::chrono::seconds(0));
        found = other ? find_writer(**other, tables) : pass(other);
    }
    return found;
}

result<bool> has_several_writable_nodes(session& server) {
    if (auto galera = runs_galera(server); !galera || *galera) return galera;
    const auto rows = server.query(
        "SHOW GLOBAL VARIABLES WHERE "
        "Variable_name = 'group_replication_single_primary_mode' AND Value = 'OFF'");
    if (!rows) return pass(rows);
    return !rows->empty();
}

// The server lists only the objects on which the user has a privilege.
result<> list_uncopied(session& server, const std::vector<table_name>& copied,
                       base::json::value& into) {
    std::set<std::string> databases;
    for (const auto& each : copied)
        databases.insert(each.database);
    const auto among = " IN (" + base::join(databases, ", ", quoted_text) + ")";
    for (const auto& query :
         {"IF(TABLE_TYPE IN ('VIEW', 'SEQUENCE'), LOWER(TABLE_TYPE), 'table'), TABLE_SCHEMA, "
          "TABLE_NAME FROM information_schema.TABLES WHERE TABLE_SCHEMA",
          "'trigger', TRIGGER_SCHEMA, TRIGGER_NAME FROM information_schema.TRIGGERS WHERE "
          "TRIGGER_SCHEMA",
          "'routine', ROUTINE_SCHEMA, ROUTINE_NAME FROM information_schema.ROUTINES WHERE "
          "ROUTINE_SCHEMA",
          "'event', EVENT_SCHEMA, EVENT_NAME FROM information_schema.EVENTS WHERE EVENT_SCHEMA"}) {
        const auto rows = server.query("SELECT " + (query + among) + " ORDER BY 2, 3");
        if (!rows) return pass(rows);
        for (const auto& row : *rows) {
            const table_name name = {row[1], row[2]};
            if (row[0] != "table" || !std::ranges::binary_search(copied, name))
                into.push_back(row[0] + " " + name.text() + " is not copied");
        }
    }
    into.push_back(
        "triggers, routines, events and users are not copied; this list has only the objects that "
        "the source's user may see");
    return {};
}

// The catalog shows six digits of a FLOAT. DEFAULT() has all, but needs a row.
table_definition without_rounded_defaults(session& server, const table_name& name,
                                          table_definition table) {
    for (auto& each : table.columns) {
        if (each.kind != column_kind::float32 || !each.initial) continue;
        const auto rows = server.query("SELECT DEFAULT(t." + quoted_name(each.name) +
                                       ") * 1e0 FROM (SELECT 1) one LEFT JOIN " +
                                       quoted_name(name) + " t ON TRUE LIMIT 1");
        const auto whole = rows ? base::parse_number<double>(rows->front()[0]) : std::nullopt;
        const auto shown = base::parse_number<double>(*each.initial);
        if (whole && shown && static_cast<float>(*whole) != static_cast<float>(*shown))
            each.initial.reset();
    }
    return table;
}

// How the source treats a column, although its copy does not.
struct column_trait {
    std::string_view condition;  // on information_schema.COLUMNS
    std::string_view behaviour;
};

// MySQL's collations of Unicode 9.0.0 do not pad, although their names do not say so.
constexpr column_trait column_traits[] = {
    {"RIGHT(COLLATION_NAME, 3) = '_ci'", "ignores case, and perhaps accents, when it compares"},
    {"RIGHT(COLLATION_NAME, 6) = '_ai_cs'", "ignores accents when it compares"},
    {"COLLATION_NAME NOT REGEXP '_0900_|nopad'", "ignores trailing spaces when it compares"},
    {"COLUMN_TYPE REGEXP ' unsigned( zerofill)?$'", "rejects negative numbers in"},
    {"DATA_TYPE IN ('float', 'double') AND NUMERIC_SCALE IS NOT NULL",
     "rounds to fixed decimal places in"},
    {"EXTRA LIKE '%INVISIBLE%'", "lets SELECT * and an INSERT without column names skip"},
};

result<> list_column_traits(session& server, const table_name& name, base::json::value& into) {
    const auto rows = server.query(
        "SELECT " +
        base::join(column_traits, ", ", [](const auto& each) { return each.condition; }) +
        ", COLUMN_NAME FROM information_schema.COLUMNS WHERE TABLE_SCHEMA = " +
        quoted_text(name.database) + " AND TABLE_NAME = " + quoted_text(name.table) +
        " ORDER BY ORDINAL_POSITION");
    if (!rows) return pass(rows);
    for (std::size_t index = 0; index < std::size(column_traits); ++index) {
        std::vector<std::string> columns;
        for (const auto& row : *rows) {
            if (row[index] == "1") columns.push_back(row.back());
        }
        if (columns.empty()) continue;
        into.push_back("the source " + std::string(column_traits[index].behaviour) + " " +
                       base::join(columns, ", ") + "; by default, Postgres does not");
    }
    return {};
}

}  // namespace

result<> check_primary(session& server, bool was_replica) {
    const auto replica = read_replica_state(server);
    if (!replica) return pass(replica);
    if (replica->is_cut_off) return fail(replica->fault);
    if (replica->is_applying || (!replica->fault.empty() && !replica->is_hidden))
        return fail(server.address().text() +
                    " is a replica, so it may lack changes; set dsn to its primary. If it is the "
                    "active server of a pair, run: STOP REPLICA; RESET REPLICA ALL;");
    if (replica->is_hidden)
        return fail("cannot see whether " + server.address().text() +
                    " is a replica; grant SLAVE MONITOR to the user");
    if (!replica->galera_view.empty()) return await_galera_commits(server);
    const auto is_unpromoted = was_replica ? is_read_only(server) : false;
    if (!is_unpromoted) return pass(is_unpromoted);
    if (!*is_unpromoted) return {};
    return fail(server.address().text() +
                " is no longer a replica but still read-only, so it may lack changes; set dsn to "
                "its former primary");
}

result<base::json::value> survey_table(session& server, const table_name& name,
                                       const table_definition& table) {
    const auto text = server.query("SHOW CREATE TABLE " + quoted_name(name));
    if (!text) return pass(text);
    if (text->empty()) return fail("the server does not show the table " + name.text());
    auto out = read_create_text(token_reader(text->front()[1], 0, name.database),
                                without_rounded_defaults(server, name, table));
    auto remarks = out["remarks"];
    if (auto listed = list_column_traits(server, name, remarks); !listed) return pass(listed);
    out.set("remarks", std::move(remarks));
    return out;
}

result<base::json::value> survey_server(session& server, const connection_settings& login,
                                        const std::vector<table_name>& copied,
                                        const std::vector<std::string>& views,
                                        std::span<const finding> patterns) {
    auto remarks = base::json::value::array();
    for (const auto& each : patterns)
        remarks.push_back(each.text);
    for (const auto& each : views)
        remarks.push_back("the view " + each +
                          " is not compared, and gets no changes after the switch");
    remarks.push_back(
        "in a session without a strict sql_mode, the source clips values and gives an omitted NOT "
        "NULL column a zero or empty value; Postgres does neither");
    remarks.push_back(
        "the source replaces 0 or NULL in an AUTO_INCREMENT column with the next number; Postgres "
        "does not");
    if (server.is_mariadb())
        remarks.push_back(
            "the source cuts off the digits of a second that a column lacks; Postgres rounds");
    const auto step = server.query("SELECT @@global.auto_increment_increment");
    if (!step) return pass(step);
    if (step->front()[0] != "1")
        remarks.push_back("the source counts AUTO_INCREMENT columns in steps of " +
                          step->front()[0] +
                          ", and the copy in steps of 1; if other servers use the numbers between, "
                          "alter the copy's sequences");
    const auto is_cluster = has_several_writable_nodes(server);
    if (!is_cluster) return pass(is_cluster);
    if (*is_cluster)
        remarks.push_back(
            "open transactions are found only on the nodes of the cluster that dsn lists");
    const auto writer = find_any_writer(server, login, copied);
    if (!writer) return pass(writer);
    if (auto listed = copied.empty() ? result<>() : list_uncopied(server, copied, remarks); !listed)
        return pass(listed);
    return base::json::value::object({{"writer", *writer},
                                      {"views", base::json::value::array_of(views)},
                                      {"remarks", std::move(remarks)}});
}

}  // namespace weir::connectors::mysql::verify
