#include "connectors/postgres/database/open_transactions.hpp"

#include <algorithm>
#include <utility>

#include "base/json/value.hpp"

namespace weir::connectors::postgres {
namespace {

constexpr std::chrono::milliseconds pause_max{600'000};

// "user shop, application psql": what is known.
void add(std::string& to, std::string_view name, const std::string& value) {
    if (value.empty()) return;
    to.append(to.empty() ? "" : ", ").append(name).append(value);
}

std::string text_of(const open_transaction& of) {
    std::string known;
    add(known, "user ", of.user);
    add(known, "application ", of.application);
    add(known, "database ", of.database);
    add(known, "", of.state);
    add(known, "since ", of.since);
    if (of.process != 0) {
        const auto number = std::to_string(of.process);
        return "process " + number + " (" + known + "; SELECT pg_terminate_backend(" + number +
               ") ends it)";
    }
    const auto name = connection::literal(of.prepared);
    return "prepared transaction " + name + " (" + known + "; COMMIT PREPARED " + name +
           " or ROLLBACK PREPARED " + name + " in that database ends it)";
}

database_result<holders> holders_from(const database_result<std::vector<named_row>>& got) {
    if (!got) return std::unexpected(got.error());
    holders out;
    for (const auto& row : *got) {
        out.in_recovery = row.is_true("in_recovery");
        if (!row.at("pid")) break;  // none
        out.some.push_back({.process = row.number<std::int32_t>("pid"),
                            .prepared = row.string("gid"),
                            .user = row.string("usr"),
                            .application = row.string("app"),
                            .database = row.string("db"),
                            .state = row.string("state"),
                            .since = row.string("since")});
        out.count = row.number<std::int64_t>("total");
    }
    return out;
}

}  // namespace

database_result<holders> read_holders(sql_session& on, const std::optional<std::string>& before) {
    // Whoever is no monitor sees of others that there is a transaction, not since when.
    const auto began_before = [&](const std::string& transaction, const std::string& began) {
        if (before) return "age(" + transaction + ") > age($1::xid8::xid)";
        return "coalesce(" + began + " < now() - interval '2 seconds', true)";
    };
    sql_session::parameter_list parameters;
    if (before) parameters.push_back(*before);
    const auto got = on.query(
        "SELECT pg_is_in_recovery() AS in_recovery, pid, gid, usr, app, db, state, "
        "to_char(began AT TIME ZONE 'UTC', 'YYYY-MM-DD HH24:MI:SS \"UTC\"') AS since, "
        "count(*) OVER () AS total "
        "FROM (SELECT pid, NULL AS gid, usename AS usr, application_name AS app, datname AS db, "
        "state, xact_start AS began, age(backend_xid) AS age FROM pg_stat_activity "
        "WHERE backend_xid IS NOT NULL AND pid <> pg_backend_pid() AND " +
            began_before("backend_xid", "xact_start") +
            " UNION ALL SELECT 0, gid, owner, NULL, database, 'prepared', prepared, "
            "age(transaction) "
            "FROM pg_prepared_xacts WHERE " +
            began_before("transaction", "prepared") +
            ") t RIGHT JOIN (SELECT) one ON true ORDER BY age DESC NULLS LAST LIMIT 5",
        parameters);
    return holders_from(got);
}

database_result<holders> read_lock_holders(sql_session& on,
                                           const std::vector<std::string>& tables) {
    return holders_from(on.query(
        "SELECT pid, usename AS usr, application_name AS app, state, count(*) OVER () AS total, "
        "to_char(xact_start AT TIME ZONE 'UTC', 'YYYY-MM-DD HH24:MI:SS \"UTC\"') AS since "
        "FROM pg_stat_activity WHERE datname = current_database() AND "
        "coalesce(xact_start < now() - interval '50 ms', true) AND pid IN (SELECT pid "
        "FROM pg_locks JOIN pg_class c ON c.oid = relation JOIN pg_namespace n "
        "ON n.oid = relnamespace WHERE granted AND pid <> pg_backend_pid() AND "
        "(nspname::text, relname::text) IN (SELECT name[1], name[2] FROM "
        "json_array_elements_text($1::json) t, parse_ident(t) name)) ORDER BY xact_start LIMIT 3",
        {base::json::value::array_of(tables).dump()}));
}

std::string text_of(const holders& from) {
    if (from.in_recovery)
        return "the primary to log its running transactions; if the primary is idle, run on it: "
               "SELECT pg_log_standby_snapshot()";
    if (from.some.empty()) return "transactions that have just ended";
    std::string out = "these open transactions:";
    for (const auto& each : from.some)
        out += (&each == from.some.data() ? " " : "; ") + text_of(each);
    const auto others = from.count - static_cast<std::int64_t>(from.some.size());
    if (others > 0) out += "; and " + std::to_string(others) + " more";
    return out;
}

std::chrono::milliseconds waiting_notice::tell(sql_session& on,
                                               const std::optional<std::string>& before) {
    const auto found = read_holders(on, before);
    const auto waited = std::chrono::floor<std::chrono::seconds>(clock::now() - began_);
    say_(what_ + " has waited " + std::to_string(waited.count()) + " s for " +
         (found ? text_of(*found) : "open transactions (" + found.error().text + ")"));
    pause_ = std::min(3 * pause_, pause_max);
    next_ = clock::now() + pause_;
    return pause_;
}

}  // namespace weir::connectors::postgres
