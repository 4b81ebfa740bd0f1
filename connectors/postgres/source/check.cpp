#include "connectors/postgres/source/check.hpp"

#include "connectors/postgres/source/open_stream.hpp"

namespace weir::connectors::postgres {
namespace {

using std::string;

void reach_out(const source_settings& settings, const sdk::settings& given, sdk::problems& into) {
    const string address = given.has("dsn") ? "dsn" : "database.hostname";
    auto options = server_of(settings, {});
    const auto session = sql_session::open(options);
    if (!session) return into.add(address, explain(session.error()));
    column_memory columns(settings.events.columns, {});
    const auto found = read_survey(settings, **session, columns);
    if (!found) return into.add("", explain(found.error()));
    for (const auto& each : judge(settings, *found)) {
        const auto& option = each.option == "dsn" ? address : each.option;
        if (each.is_warning)
            into.warn(option, each.reason);
        else
            into.add(option, each.reason);
    }
    if (!found->rights.replication) return;
    // pg_hba.conf may treat it in another way.
    options.replication = true;
    options.at = (*session)->place();
    const auto replication = connection::open(options);
    if (!replication)
        into.add(address, "cannot open a replication connection: " + explain(replication.error()));
}

bool has(const string& text, std::string_view part) {
    return text.find(part) != text.npos;
}

string advice_of_network(const string& text) {
    if (has(text, "could not translate host name") || has(text, "Name or service not known"))
        return "no such host: check the host name";
    if (has(text, "does not support SSL"))
        return "the server does not support TLS: enable ssl on the server, or set sslmode=prefer "
               "or disable";
    if (has(text, "certificate"))
        return "a TLS certificate was rejected: check sslmode, sslrootcert and sslcert";
    if (has(text, "no password supplied"))
        return "a password is needed: set it in dsn or database.password";
    if (has(text, "Connection refused"))
        return "no server is listening at this address: check the host and port, and "
               "listen_addresses on the server";
    if (has(text, "No such file or directory"))
        return "the server's socket does not exist: check the host and port";
    if (has(text, "read-only") || has(text, "hot standby") || has(text, "read-write"))
        return "no server in dsn matches target_session_attrs";
    if (has(text, "no connection within") || has(text, "timed out") || has(text, "timeout"))
        return "the server did not respond: check the host and port, and any firewalls";
    return {};
}

string advice_of(const database_error& error) {
    const auto& state = error.sqlstate;
    if (state.empty()) return advice_of_network(error.text);
    if (state == "28P01") return "the password is wrong or the user does not exist";
    if (state == "28000") {
        if (has(error.text, "no encryption") || has(error.text, "SSL off"))
            return "the server requires TLS or rejects connections from this host: set "
                   "sslmode=require, or add an entry to pg_hba.conf";
        if (has(error.text, "pg_hba.conf"))
            return "the server's pg_hba.conf has no entry for this user, database and address";
        return "the server rejected this user: check the user name";
    }
    if (state == "3D000") return "there is no such database: check dbname";
    if (state == "53300") return "the server has no free connection: raise max_connections";
    if (state == "57P03") return "the server is starting up or shutting down: try again later";
    if (state == "57014")
        return "the statement was cancelled, by a user or by a statement_timeout in dsn";
    if (state == "25006")
        return "the server is read-only, for example a standby that has not been promoted; to "
               "capture from a standby, create the publication on its primary";
    if (state == "08P01" && has(error.text, "startup parameter"))
        return "the address is that of a connection pooler, such as PgBouncer, that does not "
               "support "
               "replication: use the server's own host and port";
    if (state == "55000" && has(error.text, "accepting connections"))
        return "the database is closed to connections (ALLOW_CONNECTIONS false)";
    if (state == "22P05" || state == "22021")
        return "a value cannot be converted to UTF-8: correct the row. If the stream failed, also "
               "drop the slot and set on_gap = \"resnapshot\", because the WAL keeps the value";
    if (state == "42501") return "the user lacks a required privilege";
    return {};
}

}  // namespace

string explain(const database_error& error) {
    const auto advice = advice_of(error);
    return advice.empty() ? error.text : advice + " (" + error.text + ")";
}

void check_source(const sdk::settings& given, bool reach, sdk::problems& into) {
    bool is_right = true;
    const auto settings = read_settings(given, [&](std::string_view option, const string& reason) {
        is_right = false;
        into.add(option, reason);
    });
    if (!is_right) return;
    if (reach) return reach_out(settings, given, into);
    // Alone it fails when it starts; the file's other components need not wait for that.
    if (const auto problem = dsn_problem(settings.dsn)) into.warn("dsn", *problem);
}

}  // namespace weir::connectors::postgres
