#include "connectors/postgres/database/failure.hpp"

#include <algorithm>
#include <array>
#include <optional>

#include "base/text/ascii.hpp"

namespace weir::connectors::postgres {
namespace {

constexpr std::size_t text_max = 1500;

bool is_sqlstate(std::string_view text) {
    return text.size() == 5 && std::ranges::all_of(text, [](char each) {
               return base::is_digit(each) || base::is_upper(each);
           });
}

// Where "FATAL:  28P01: reason" has its SQLSTATE; the severity may be in any language.
std::optional<std::size_t> sqlstate_in(std::string_view text) {
    for (auto at = text.find(":  "); at != text.npos; at = text.find(":  ", at + 1)) {
        const auto rest = text.substr(at + 3);
        if (rest.size() > 6 && rest[5] == ':' && is_sqlstate(rest.substr(0, 5))) return at + 3;
    }
    return std::nullopt;
}

// What libpq itself refuses, and no repetition changes.
constexpr std::array permanent_texts = {
    std::string_view("no password supplied"),
    std::string_view("does not support SSL"),
    std::string_view("certificate"),
    std::string_view("invalid"),
    std::string_view("authentication method"),
    std::string_view("private key file"),
    std::string_view("could not open certificate"),
    std::string_view("could not match"),
    std::string_view("definition of service"),
};

std::string advice_of_network(const std::string& text) {
    if (text.contains("could not translate host name") ||
        text.contains("Name or service not known"))
        return "no such host: check the host name";
    if (text.contains("does not support SSL"))
        return "the server does not support TLS: enable ssl on the server, or set sslmode=prefer "
               "or disable";
    if (text.contains("certificate"))
        return "a TLS certificate was rejected: check sslmode, sslrootcert and sslcert";
    if (text.contains("no password supplied"))
        return "a password is needed: set it in dsn or database.password";
    if (text.contains("Connection refused"))
        return "no server is listening at this address: check the host and port, and "
               "listen_addresses on the server";
    if (text.contains("No such file or directory"))
        return "the server's socket does not exist: check the host and port";
    if (text.contains("read-only") || text.contains("hot standby") || text.contains("read-write"))
        return "no server in dsn matches target_session_attrs";
    if (text.contains("no connection within") || text.contains("timed out") ||
        text.contains("timeout"))
        return "the server did not respond: check the host and port, and any firewalls";
    return {};
}

std::string advice_of(const database_error& error) {
    const auto& state = error.sqlstate;
    if (state.empty()) return advice_of_network(error.text);
    if (state == "28P01") return "the password is wrong or the user does not exist";
    if (state == "28000") {
        if (error.text.contains("no encryption") || error.text.contains("SSL off"))
            return "the server requires TLS or rejects connections from this host: set "
                   "sslmode=require, or add an entry to pg_hba.conf";
        if (error.text.contains("pg_hba.conf"))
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
    if (state == "08P01" && error.text.contains("startup parameter"))
        return "the address is that of a connection pooler, such as PgBouncer, that does not "
               "support "
               "replication: use the server's own host and port";
    if (state == "55000" && error.text.contains("accepting connections"))
        return "the database is closed to connections (ALLOW_CONNECTIONS false)";
    if (state == "22P05" || state == "22021")
        return "a value cannot be converted to UTF-8: correct the row. If the stream failed, also "
               "drop the slot and set on_gap = \"resnapshot\", because the WAL keeps the value";
    if (state == "42501") return "the user lacks a required privilege";
    return {};
}

}  // namespace

std::string explain(const database_error& error) {
    const auto advice = advice_of(error);
    return advice.empty() ? error.text : advice + " (" + error.text + ")";
}

std::string login_problem(const database_error& error, const std::string& reason) {
    const auto& state = error.sqlstate;
    const bool is_rejected = state.starts_with("28") || state == "3D000" || state == "42501" ||
                             error.text.contains("no password supplied");
    return is_rejected ? rejection_mark + reason : reason;
}

bool heals(std::string_view sqlstate) {
    if (sqlstate.size() != 5) return true;
    const auto of_class = sqlstate.substr(0, 2);
    // Connections; rollbacks for other transactions' sake; resources (but 53400, a limit of the
    // configuration, stays until a DBA raises it); the operator's doing; the system's trouble.
    if (of_class == "53") return sqlstate != "53400";
    if (of_class == "57") return sqlstate != "57P04";  // the database was dropped
    if (of_class == "08") return sqlstate != "08P01";  // a pooler that does not replicate
    return of_class == "40" || of_class == "58" ||
           sqlstate == "25006" ||  // a standby, until it is promoted
           sqlstate == "55006" ||  // a slot in use
           sqlstate == "55P03";    // a lock
}

bool awaits_administrator(const database_error& error) {
    constexpr std::array<std::string_view, 7> states = {
        "28000",  // NOLOGIN, an unknown role, pg_hba.conf
        "28P01",  // a wrong or expired password
        "3D000",  // the database was renamed or is being restored
        "42501",  // a missing privilege
        "53400",  // no free replication slot
        "55000",  // ALLOW_CONNECTIONS false
        "57P04",  // the database was dropped on the primary
    };
    return std::ranges::find(states, error.sqlstate) != states.end() ||
           error.text.contains("no password supplied");
}

std::string one_line(std::string_view text, std::span<const std::string> secrets) {
    std::string out(text);
    for (const auto& secret : secrets) {
        if (secret.empty()) continue;
        for (auto at = out.find(secret); at != out.npos; at = out.find(secret, at + 3))
            out.replace(at, secret.size(), "***");
    }
    // "\n\t" is one blank.
    const auto is_control = [](char each) { return static_cast<unsigned char>(each) < ' '; };
    const auto rest = std::ranges::unique(
        out, [&](char one, char other) { return is_control(one) && is_control(other); });
    out.erase(rest.begin(), rest.end());
    std::ranges::replace_if(out, is_control, ' ');
    while (!out.empty() && out.back() == ' ')
        out.pop_back();
    if (out.size() > text_max) out.resize(text_max);
    return out;
}

database_error failure_of(std::string_view message, std::span<const std::string> secrets) {
    database_error out;
    std::string text(message);
    if (const auto at = sqlstate_in(text)) {
        out.sqlstate = text.substr(*at, 5);
        text.erase(*at, 7);  // "28P01: "
        // The line that names a place in the server's source.
        if (const auto place = text.find("\nLOCATION:"); place != text.npos) text.resize(place);
        out.retriable = heals(out.sqlstate);
    } else {
        out.retriable = std::ranges::none_of(
            permanent_texts, [&](std::string_view each) { return text.find(each) != text.npos; });
    }
    out.text = one_line(text, secrets);
    if (out.text.empty()) out.text = "the connection failed for an unknown reason";
    return out;
}

database_error failure_of_statement(std::string_view sqlstate, std::string_view message,
                                    std::span<const std::string> secrets) {
    database_error out;
    out.sqlstate = std::string(sqlstate);
    out.text = one_line(message, secrets);
    out.retriable = heals(sqlstate);
    return out;
}

database_error interrupted_error() {
    return {.text = "interrupted", .retriable = true};
}

}  // namespace weir::connectors::postgres
