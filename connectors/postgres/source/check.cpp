#include "connectors/postgres/source/check.hpp"

#include <algorithm>

#include "connectors/postgres/source/events/table_notices.hpp"
#include "connectors/postgres/source/open_stream.hpp"
#include "connectors/postgres/source/publication/publication_plan.hpp"
#include "connectors/postgres/source/slot/statements.hpp"
#include "connectors/postgres/source/slot/verdict.hpp"

namespace weir::connectors::postgres {
namespace {

using std::string;

constexpr std::int64_t kept_much = 64 << 20;  // of WAL, to be told

string mebibytes(std::int64_t bytes) {
    return std::to_string(bytes >> 20) + " MiB";
}

// Judges what was found, one matter a function.
class judgement {
  public:
    judgement(const source_settings& settings, const server_survey& found)
        : settings_(settings), found_(found), user_(connection::identifier(found.rights.user)) {}

    std::vector<finding> make() {
        judge_server();
        judge_own_slot();
        judge_other_slots();
        judge_tables();
        return std::move(out_);
    }

  private:
    void error(string option, string reason) {
        out_.push_back({false, std::move(option), std::move(reason)});
    }
    void warn(string option, string reason) {
        out_.push_back({true, std::move(option), std::move(reason)});
    }

    void judge_server() {
        const auto& server = found_.server;
        if (server.version < oldest_version) {
            error("dsn",
                  "the server is Postgres " + server.version_text + "; 13 or newer is needed");
        }
        if (server.wal_level != "logical") {
            error("", "wal_level is " + server.wal_level +
                          "; logical is needed: ALTER SYSTEM SET wal_level = 'logical', then "
                          "restart the server (Amazon RDS: rds.logical_replication = 1)");
        }
        if (auto problem = standby_problem(settings_, server, own_slot()))
            error("dsn", std::move(*problem));
        if (!found_.rights.replication) {
            error("dsn", "the user lacks the REPLICATION attribute; run ALTER ROLE " + user_ +
                             " REPLICATION (Amazon RDS: GRANT rds_replication TO " + user_ + ")");
        }
        for (auto& each : notes_on(server, own_slot()))
            warn(string(each.option), std::move(each.text));
        if (settings_.slot.failover && server.version < 170000) {
            error("slot.failover", "needs Postgres 17; the server is " + server.version_text);
        }
    }

    const slot_facts* own_slot() const {
        const auto found = std::ranges::find(found_.slots, settings_.slot.name, &slot_facts::name);
        return found == found_.slots.end() ? nullptr : &*found;
    }

    void judge_own_slot() {
        const auto& name = settings_.slot.name;
        const auto* slot = own_slot();
        if (slot == nullptr) return judge_free_slots();
        if (!slot->logical || slot->plugin != "pgoutput") {
            return error(
                "slot.name",
                "slot " + name +
                    " exists but does not use pgoutput; choose another name, or drop it: " +
                    drop_slot_statement(name));
        }
        if (slot->database != found_.server.database) {
            return error("slot.name", "slot " + name + " belongs to database " + slot->database +
                                          ": choose another name");
        }
        if (slot->wal_status == "lost") {
            error("slot.name", "slot " + name +
                                   " is lost: the server removed WAL that was not read. Set on_gap "
                                   "= \"resnapshot\" to read the tables again, or on_gap = "
                                   "\"accept\" to continue without the missing changes");
        } else if (slot->wal_status == "unreserved") {
            warn("slot.name", "slot " + name +
                                  " may be lost at the next checkpoint: raise "
                                  "max_slot_wal_keep_size, or let the pipeline catch up");
        }
        if (slot->active) {
            warn("slot.name", "slot " + name + " is in use by server process " +
                                  std::to_string(slot->active_pid) +
                                  "; this is expected if the pipeline is already running");
        }
        if (found_.server.senders_used >= found_.server.senders_max && !slot->active) no_sender();
    }

    void no_sender() {
        error("", "all " + std::to_string(found_.server.senders_max) +
                      " WAL senders are in use: raise max_wal_senders (needs a restart of the "
                      "server), or stop a replica that is not needed");
    }

    void judge_free_slots() {
        const auto& server = found_.server;
        // A snapshot alone has one, too, for as long as it reads.
        if (server.slots_used >= server.slots_max) {
            string idle;
            for (const auto& each : found_.slots) {
                if (!each.active) idle += (idle.empty() ? "" : ", ") + each.name;
            }
            error("slot.name",
                  "all " + std::to_string(server.slots_max) +
                      " replication slots are in use: raise max_replication_slots (needs a restart "
                      "of the server)" +
                      (idle.empty() ? ""
                                    : ", or drop an unused slot (inactive: " + idle +
                                          ") with SELECT pg_drop_replication_slot('NAME')"));
        }
        if (server.senders_used >= server.senders_max) no_sender();
    }

    void judge_other_slots() {
        for (const auto& each : found_.slots) {
            if (each.name == settings_.slot.name || each.active || each.kept_bytes < kept_much)
                continue;
            warn("", "slot " + each.name + " is inactive and retains " +
                         mebibytes(each.kept_bytes) + " of WAL; if it is no longer needed, run " +
                         drop_slot_statement(each.name));
        }
    }

    void judge_tables() {
        for (const auto& each : found_.globs_without_table)
            warn("tables", "\"" + each + "\" matches no table");
        const auto found = judge_capture({.settings = settings_,
                                          .tables = found_.tables,
                                          .publication = found_.publication,
                                          .rights = found_.rights});
        const bool via_root = publishes_via_root(settings_.publication, found_.publication);
        if (captured_tables(found_.tables, via_root).empty()) {
            error("tables", "no table in database " + found_.server.database + " matches");
        }
        out_.insert(out_.end(), found.begin(), found.end());
        topic_owners topics;
        for (const auto* each : captured_tables(found_.tables, via_root)) {
            if (const auto shared = topics.add(each->of, settings_.events)) warn("topic", *shared);
        }
    }

    const source_settings& settings_;
    const server_survey& found_;
    string user_;
    std::vector<finding> out_;
};

std::vector<string> unmatched(const std::vector<string>& globs,
                              const std::vector<table_facts>& tables) {
    std::vector<string> out;
    for (const auto& glob : globs) {
        if (glob.starts_with('!')) continue;
        const auto matches = [&](const table_facts& each) {
            const std::string_view parts[] = {each.of.schema, each.of.table};
            return glob_matches(glob, parts);
        };
        if (std::ranges::none_of(tables, matches)) out.push_back(glob);
    }
    return out;
}

template <class T>
bool keep(database_result<T> got, T& into, string& trouble) {
    if (got) {
        into = std::move(*got);
    } else if (trouble.empty()) {
        trouble = explain(got.error());
    }
    return trouble.empty();
}

// What could be read; why it stopped in `trouble`.
server_survey survey(sql_session& on, const source_settings& settings,
                     const std::vector<string>& globs, string& trouble) {
    server_survey out;
    const auto captures = [&](std::string_view schema, std::string_view table) {
        return settings.tables.captures(schema, table);
    };
    if (!keep(read_server_facts(on), out.server, trouble)) return out;
    if (!keep(read_rights(on), out.rights, trouble)) return out;
    if (!keep(read_slots(on), out.slots, trouble)) return out;
    if (!keep(read_publication(on, settings.publication.name), out.publication, trouble))
        return out;
    published_list listed;
    if (!keep(read_published(on, settings.publication.name), listed, trouble)) return out;
    if (!keep(read_tables(on, captures), out.tables, trouble)) return out;
    mark_published(listed, out.tables);
    settle_rights(settings, out.tables);
    out.globs_without_table = unmatched(globs, out.tables);
    return out;
}

void reach_out(const source_settings& settings, const sdk::settings& given, sdk::problems& into) {
    const string address = given.has("dsn") ? "dsn" : "database.hostname";
    auto options = server_of(settings, {});
    const auto session = sql_session::open(options);
    if (!session) return into.add(address, explain(session.error()));
    if ((*session)->server_version() < oldest_version) {
        return into.add(address, "the server is too old; Postgres 13 or newer is needed");
    }
    string trouble;
    const auto found = survey(**session, settings, given.list("tables"), trouble);
    if (!trouble.empty()) return into.add("", trouble);
    for (const auto& each : judge(settings, found)) {
        if (each.is_warning)
            into.warn(each.option, each.reason);
        else
            into.add(each.option == "dsn" ? address : each.option, each.reason);
    }
    if (!found.rights.replication) return;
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
    if (state == "42501") return "the user lacks a required privilege";
    return {};
}

}  // namespace

std::vector<finding> judge(const source_settings& settings, const server_survey& found) {
    return judgement(settings, found).make();
}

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
