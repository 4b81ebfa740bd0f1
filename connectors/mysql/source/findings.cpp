#include "connectors/mysql/source/findings.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <ranges>
#include <set>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "base/text/numbers.hpp"
#include "base/text/unicode_case.hpp"
#include "connect/cdc/events/record_key.hpp"
#include "connect/cdc/events/table_notices.hpp"
#include "connectors/mysql/source/dialect.hpp"
#include "connectors/mysql/source/filter_watch.hpp"
#include "connectors/mysql/source/pattern_scope.hpp"
#include "connectors/mysql/tables/cascade_watch.hpp"
#include "connectors/mysql/tables/derived_columns.hpp"
#include "connectors/mysql/tables/hidden_columns.hpp"
#include "connectors/mysql/values/relation_of.hpp"

namespace weir::connectors::mysql {
namespace {

constexpr std::uint64_t day_seconds = 86'400;

class setting_checker {
  public:
    explicit setting_checker(const server_facts& facts) : facts_(facts) {}

    void require(severity is, const std::string& name, const std::string& wanted,
                 std::string_view effect) {
        const auto value = facts_.variable(name);
        if (value.empty() || value == wanted) return;
        found.push_back({is, name + " is " + std::string(value) + ", so " + std::string(effect) +
                                 ". " + remedy(name, wanted)});
    }
    void require_at_start(const std::string& name, std::string_view lines,
                          std::string_view effect) {
        if (facts_.variable(name) != "OFF") return;
        found.push_back({.is = severity::stops_source,
                         .text = name + " is OFF, so " + std::string(effect) + ". Add " +
                                 std::string(lines) + " to my.cnf, and restart the server",
                         .loses_changes = true});
    }
    std::string remedy(const std::string& name, const std::string& value) const {
        const auto assignment = name + " = " + value;
        return facts_.is_mariadb ? "Run: SET GLOBAL " + assignment + "; and add it to my.cnf"
                                 : "Run: SET PERSIST " + assignment + ";";
    }

    std::vector<finding> found;

  private:
    const server_facts& facts_;
};

void check_filters(const server_facts& facts, const source_settings& settings,
                   std::span<const catalog_table> captured, std::vector<finding>& into) {
    std::set<std::string> databases;
    // A database may have no table yet. Debezium's lists ignore case, so they name none exactly.
    for (const auto& each : settings.tables.entries()) {
        auto name = parts_of(each);
        if (!each.exclude && !each.pattern.is_expression() && is_literal_name(name.database) &&
            !name.table.contains('.'))
            databases.insert(std::move(name.database));
    }
    for (const auto& each : captured)
        databases.insert(each.name.database);
    const bool has_includes = !facts.included_databases.empty();
    if (has_includes || !facts.ignored_databases.empty())
        into.push_back({.text = std::string(has_includes ? "binlog_do_db" : "binlog_ignore_db") +
                                " is set, so the binlog lacks the TRUNCATE and ALTER of a session "
                                "whose default database it hides. Remove it from my.cnf",
                        .hides_tables = true});
    if (auto text = filter_warning(facts.included_databases); !text.empty())
        into.push_back({.text = std::move(text)});
    for (const auto& each : databases) {
        if (!facts.hides_database(each)) continue;
        into.push_back(
            {severity::stops_source,
             std::string(has_includes ? "binlog_do_db is " + facts.included_databases
                                      : "binlog_ignore_db is " + facts.ignored_databases) +
                 ", so the binlog lacks the database " + each +
                 ". Change it in my.cnf, and restart the server"});
        into.back().loses_changes = true;
    }
}

// MySQL's partial_revokes take single databases out of a global grant.
bool has_revoked_database(session& server) {
    return std::ranges::any_of(read_grants(server), [](std::string_view each) {
        if (!each.starts_with("REVOKE ") || !each.contains("SELECT")) return false;
        const auto names = base::split(each, '`');
        return names.size() < 2 || !is_system_database(names[1]);
    });
}

// SHOW DATABASES is refused under skip_show_database.
bool sees_database(session& server, const std::function<bool(const std::string&)>& is_wanted) {
    const auto rows = server.query("SELECT SCHEMA_NAME FROM information_schema.SCHEMATA");
    return !rows || std::ranges::any_of(*rows, [&](const auto& row) { return is_wanted(row[0]); });
}

// Whether the pattern names a database that does not exist. The server may ignore the case of
// names, but globs do not.
bool lacks_database(session& server, const cdc::table_filter::entry& entry) {
    const auto name = parts_of(entry).database;
    const auto prefix = base::lower(database_prefix(entry));
    if (prefix.empty() && !is_literal_name(name)) return false;
    return !sees_database(server, [&](const std::string& each) {
        return prefix.empty() ? each == name : base::lower(each).starts_with(prefix);
    });
}

// The catalog hides the tables that the user may not read, so only a query shows a missing grant.
void check_pattern(session& server, const cdc::table_filter::entry& entry,
                   std::span<const catalog_table> captured, const std::string& account,
                   std::vector<finding>& into) {
    const auto& text = entry.pattern.text();
    const auto name = parts_of(entry);
    const bool names_database = is_literal_name(name.database);
    const bool names_table = is_literal_name(name.table);
    const auto& database = name.database;
    const auto samples = sample_tables(entry, probe_name);
    const auto denials = std::ranges::count_if(
        samples, [&](const auto& each) { return !may_read(server, each).value_or(true); });
    const bool is_denied = denials > 0 || (!names_database && has_revoked_database(server));
    const auto remedy = "Run: GRANT SELECT ON " + (names_database ? quoted_name(database) : "*") +
                        ".* TO " + account + ";";
    if (matches_any(entry, captured)) {
        if (is_denied && !(names_database && names_table))
            into.push_back({.text = "the user may read only some tables of " +
                                    (names_database ? database : text) +
                                    ", so the snapshot lacks the others. " + remedy,
                            .option = entry.pattern.option(),
                            .hides_tables = true});
    } else if (denials == std::ssize(samples) &&
               (names_database || !database_prefix(entry).empty() ||
                !sees_database(server, std::not_fn(is_system_database)))) {
        into.push_back({.is = severity::stops_new_source,
                        .text = "the user may not read " + text + ". " + remedy,
                        .option = entry.pattern.option(),
                        .hides_tables = true});
    } else {
        into.push_back({.text = text + " matches no table that the user can see" +
                                (is_denied ? ". " + remedy : ""),
                        .option = entry.pattern.option(),
                        .hides_tables = is_denied});
        if ((names_table && !entry.of_schema) || lacks_database(server, entry))
            into.back().misspelled = entry;
    }
}

void check_patterns(session& server, const cdc::table_filter& filter,
                    std::span<const catalog_table> captured, const std::string& account,
                    std::vector<finding>& into) {
    std::map<bool, std::vector<finding>> lists;  // of databases, and of tables
    for (const auto& each : filter.entries()) {
        if (!each.exclude) check_pattern(server, each, captured, account, lists[each.of_schema]);
    }
    // A table must match both lists, so none is hidden if the grants cover one of them.
    const bool is_covered = std::ranges::any_of(std::views::values(lists), [](const auto& found) {
        return std::ranges::none_of(found, &finding::hides_tables);
    });
    for (auto& each : std::views::values(lists) | std::views::join) {
        const bool is_moot = is_covered && each.hides_tables && each.is == severity::warning;
        each.hides_tables &= !is_moot;
        if (!is_moot || each.misspelled) into.push_back(std::move(each));
    }
}

// For an exclusion that matches no listed table. It may name a view, a table that the user may not
// read, or future tables.
bool seems_misspelled(session& server, const cdc::table_filter& filter,
                      const cdc::table_filter::entry& entry) {
    auto name = parts_of(entry);
    const bool names_table = is_literal_name(name.table) && !entry.of_schema;
    const bool has_wildcard = entry.pattern.text().find_first_of("*?[(|+") != std::string::npos;
    if (auto prefix = database_prefix(entry); !prefix.empty()) name.database = std::move(prefix);
    if (!is_literal_name(name.database)) return names_table || !has_wildcard;
    if (!has_wildcard && !names_table && !entry.of_schema) return true;
    if (!names_table) name.table = probe_name;
    const auto shown = server.query("SHOW CREATE TABLE " + quoted_name(name));
    if (!shown && shown.error().code == server_code::table_denied)
        return std::ranges::none_of(filter.entries(), [&](const auto& each) {
            return !each.exclude && each.matches(name.database, name.table);
        });
    if (!names_table) return lacks_database(server, entry);
    if (!shown || shown->empty()) return true;
    // The server has found a table whose name has another case.
    const auto& text = shown->front()[1];
    return text.starts_with("CREATE TABLE") && !text.contains(" SEQUENCE=1");
}

// A misspelled exclusion publishes its table.
result<> check_exclusions(session& server, const source_settings& settings,
                          std::vector<finding>& into) {
    const auto& entries = settings.tables.entries();
    if (std::ranges::none_of(entries, &cdc::table_filter::entry::exclude)) return {};
    const auto all = list_tables(server);
    if (!all) return pass(all);
    for (const auto& each : entries) {
        if (!each.exclude || matches_any(each, *all)) continue;
        if (is_system_database(parts_of(each).database) ||
            is_system_database(database_prefix(each)))
            continue;
        into.push_back({.text = "the exclusion " + each.pattern.text() +
                                " matches no table that the user can see",
                        .option = each.pattern.option()});
        if (seems_misspelled(server, settings.tables, each)) into.back().misspelled = each;
    }
    return {};
}

class column_checker {
  public:
    column_checker(const source_settings& settings, bool is_mariadb, std::vector<finding>& into)
        : settings_(settings),
          into_(into),
          writer_(make_writer(settings, is_mariadb, "", origin_)),
          unused_(settings.events.columns.hiding()),
          unmatched_(settings.events.columns.included) {
        for (const auto& each : settings.events.keys)
            unmatched_.insert(unmatched_.end(), each.patterns.begin(), each.patterns.end());
    }

    void add(const table_name& name, const described_table& table) {
        const auto& options = settings_.events;
        const auto& definition = table.definition;
        const auto relation = relation_of(name, definition, options.format);
        if (auto problem = key_problem(name, table, settings_); !problem.empty())
            into_.push_back(
                {.text = std::move(problem), .option = "message.key.columns", .unfit_key = name});
        if (definition.key.empty())
            warn("tables",
                 "table " + name.text() +
                     " has no key, so the stream waits while it is read. Add a primary key");
        if (definition.key.empty() && !record_key(relation, options).empty())
            warn("message.key.columns",
                 "no primary key ensures that the record key of " + name.text() +
                     " is unique; a copy keeps only one of the rows with the same key");
        if (definition.key.empty() && !settings_.snapshot.filter_of(name).empty())
            into_.push_back({severity::stops_new_source,
                             "table " + name.text() +
                                 " has no key, so a filter would also drop the changes before its "
                                 "read. Add a primary key, or remove the filter",
                             "snapshot.filter"});
        if (auto shared = topics_.add(relation, options)) warn("topic", std::move(*shared));
        if (auto names = check_avro_names(relation, options); !names.text.empty())
            into_.push_back({names.is_collision ? severity::stops_new_source : severity::warning,
                             std::move(names.text), "tables"});
        if (auto collision = find_field_collision(relation, options); !collision.empty())
            warn("tables", std::move(collision));
        if (settings_.has_column_rules()) check_rules(relation, definition);
        const bool has_long =
            !settings_.has_precise_unsigned && options.format != cdc::event_format::exact;
        for (const auto& each : definition.columns) {
            const auto matches = [&](const auto& rule) {
                return matches_column(rule, {name.database, name.table, each.name});
            };
            std::erase_if(unused_, matches);
            std::erase_if(unmatched_, matches);
            if (has_long && each.kind == column_kind::integer && each.size == 8 && each.is_unsigned)
                unsigned_.push_back(name.text() + "." + each.name);
        }
    }

    void finish() {
        constexpr std::size_t names_max = 5;
        for (const auto& each : unused_)
            into_.push_back({.is = severity::stops_new_source,
                             .text = "the column rule " + each.text() +
                                     " matches no column; write DATABASE.TABLE.COLUMN. If its "
                                     "column or table was renamed, the rule may still hide it, so "
                                     "add a rule for the new name before you remove this one",
                             .option = each.option(),
                             .unused_rule = each});
        for (const auto& each : unmatched_)
            warn(each.option(),
                 "the pattern " + each.text() + " matches no column, so it has no effect");
        if (unsigned_.empty()) return;
        const auto shown = std::min(unsigned_.size(), names_max);
        warn("bigint.unsigned.handling.mode",
             "values from 2^63 cannot be represented in " +
                 base::join(std::span(unsigned_).first(shown), ", ") +
                 (shown < unsigned_.size() ? " and further columns" : "") +
                 "; set bigint.unsigned.handling.mode to \"precise\" if they occur");
    }

  private:
    void check_rules(cdc::relation relation, const table_definition& definition) {
        const auto& options = settings_.events;
        // The writer finds its schemas by this id.
        relation.id = ++last_id_;
        const auto& schema = writer_->schema_of(relation);
        if (schema.rows().columns.empty())
            warn("tables",
                 "the column rules leave no column of table " + relation.schema + "." +
                     relation.table +
                     "; include its columns as DATABASE.TABLE.COLUMN, or exclude the table");
        auto key = key_rule_problem(schema, options);
        if (key.empty()) key = key_rule_warning(schema, options.columns);
        for (const auto& each : {key, uncut_problem(schema, definition, options.columns)}) {
            if (!each.empty()) warn("tables", each);
        }
    }

    void warn(std::string_view option, std::string text) {
        into_.push_back({severity::warning, std::move(text), option});
    }

    const source_settings& settings_;
    std::vector<finding>& into_;
    event_origin origin_;
    std::unique_ptr<cdc::event_writer> writer_;
    std::uint32_t last_id_ = 0;
    cdc::topic_owners topics_;
    std::vector<cdc::name_pattern> unused_;
    std::vector<cdc::name_pattern> unmatched_;  // of include lists and keys
    std::vector<std::string> unsigned_;
};

std::string quoted_signal_table(const source_settings& settings) {
    const auto& name = settings.signals.table;
    const auto dot = name.find('.');
    return quoted_name(table_name{name.substr(0, dot), name.substr(dot + 1)});
}

// Unlike a SELECT, this does not wait for a lock on the table.
result<> probe_signal_table(session& server, const source_settings& settings) {
    const auto rows = server.query("SHOW CREATE TABLE " + quoted_signal_table(settings));
    return rows ? result<>() : pass(rows);
}

bool is_signal_table_hidden(session& server, const source_settings& settings) {
    if (settings.signals.table.empty()) return false;
    const auto probe = probe_signal_table(server, settings);
    return !probe && lacks_grant(probe.error());
}

result<> check_derived_columns(session& server, const source_settings& settings,
                               const table_name& name, const table_definition& definition,
                               std::vector<finding>& into) {
    if (!settings.has_column_rules()) return {};
    const auto computed = list_computed_columns(server, name);
    if (!computed) return pass(computed);
    const table_state table = {.name = name,
                               .definition = definition,
                               .record_key = record_key_of(name, definition, settings.events)};
    for (auto& each : find_derived_columns(table, *computed, settings.events.columns))
        into.push_back({severity::warning, std::move(each.warning), "tables"});
    return {};
}

result<> check_columns(session& server, const source_settings& settings,
                       std::span<const catalog_table> captured, std::vector<finding>& into) {
    const auto account = read_account(server);
    if (!account) return pass(account);
    column_checker columns(settings, server.is_mariadb(), into);
    for (const auto& each : captured) {
        const auto filter = settings.snapshot.filter_of(each.name);
        const auto readable = check_readable(server, each.name, filter);
        constexpr unsigned first_client_code = 2000;
        if (!readable && readable.error().code / 1000 == first_client_code / 1000) return readable;
        if (!readable && lacks_grant(readable.error()))
            into.push_back(
                {severity::stops_new_source, "the user may not read " + each.name.text() +
                                                 ". Run: GRANT SELECT ON " +
                                                 quoted_name(each.name) + " TO " + *account + ";"});
        else if (!readable)
            into.push_back({severity::stops_new_source,
                            "cannot read " + each.name.text() + ": " + readable.error().text,
                            filter.empty() ? "tables" : "snapshot.filter"});
        const auto table = describe_table(server, each.name);
        if (!table && table.error().kind == error_kind::temporary) return pass(table);
        if (!table)
            into.push_back({severity::stops_new_source,
                            table.error().text + ". To exclude it, add \"!" + each.name.text() +
                                "\" to tables",
                            "tables"});
        if (!table || table->definition.columns.empty()) continue;
        columns.add(each.name, *table);
        auto checked = check_derived_columns(server, settings, each.name, table->definition, into);
        if (!checked) return checked;
    }
    columns.finish();
    return {};
}

// Without GTIDs, a chunk's low mark needs a brief lock.
result<> check_locks(session& server, std::span<const catalog_table> captured,
                     std::vector<finding>& into) {
    constexpr unsigned database_denied = 1044;
    std::set<std::string> databases;
    bool is_denied = false;
    for (const auto& each : captured) {
        if (!databases.insert(each.name.database).second) continue;
        // A name that does not exist shows the grant without locking anything.
        const auto locked = server.execute(
            "LOCK TABLES " + quoted_name(table_name{each.name.database, "weir probe"}) + " READ");
        if (auto done = locked ? server.execute("UNLOCK TABLES") : result<>(); !done) return done;
        is_denied |= !locked && locked.error().code == database_denied;
    }
    if (!is_denied) return {};
    const auto account = read_account(server);
    if (!account) return pass(account);
    into.push_back({severity::stops_new_source,
                    "gtid_mode is not ON, so a snapshot needs a brief lock on each table. " +
                        grant_advice("LOCK TABLES", *account)});
    return {};
}

void check_binlog(const server_facts& facts, std::vector<finding>& into) {
    if (facts.has_closed_binlog)
        into.push_back({.is = severity::stops_source,
                        .text = "the server has stopped writing its binlog after an error. Correct "
                                "the cause that its log names, and restart the server",
                        .loses_changes = true});
    if (!facts.variable("binlog_storage_engine").empty())
        into.push_back({severity::stops_source,
                        "binlog_storage_engine is set, and the source cannot read such a "
                        "binlog. Remove that setting from my.cnf, and restart the server"});
    if (facts.variable("binlog_optimize_thread_scheduling") == "OFF")
        into.push_back({severity::stops_source,
                        "binlog_optimize_thread_scheduling is OFF, so a snapshot cannot "
                        "tell which commits it sees. Remove that setting from my.cnf, and "
                        "restart the server"});
    if (facts.variable("lower_case_table_names") == "2")
        into.push_back(
            {severity::stops_source,
             "lower_case_table_names is 2, so the binlog and the catalog spell names differently. "
             "Create the server with lower_case_table_names = 1, or on a file system that "
             "distinguishes case, such as a Docker volume"});
}

void check_replication(const server_facts& facts, const source_settings& settings,
                       setting_checker& check) {
    using enum severity;
    if (facts.replica.is_replica || facts.is_galera())
        check.require_at_start("log_replica_updates", "log_slave_updates",
                               "this server does not log the changes that it gets from others");
    if (facts.replica.is_replica && facts.variable("replica_run_triggers_for_rbr") == "YES")
        check.found.push_back(
            {.is = stops_source,
             .text = "slave_run_triggers_for_rbr is YES, so the binlog lacks what this replica's "
                     "triggers write. " +
                     check.remedy("slave_run_triggers_for_rbr", "LOGGING"),
             .loses_changes = true});
    if (!facts.replica.fault.empty()) check.found.push_back({warning, facts.replica.fault});
    if (facts.replica.is_hidden && facts.replica.fault.empty())
        check.found.push_back({warning,
                               "the server has been a replica, and the source may not notice if "
                               "its replication stops; grant SLAVE MONITOR to the user"});
    else if (facts.is_mariadb && !facts.replica.can_see_status && settings.login.hosts.size() > 1)
        check.found.push_back({warning,
                               "after a failover, the source may not see the new server's "
                               "replication filters; grant SLAVE MONITOR to the user"});
    if (!facts.replica.filters.empty())
        check.found.push_back({warning, "this replica has set " + facts.replica.filters +
                                            ", so it may lack changes of captured tables"});
    if (facts.is_galera() && settings.login.hosts.size() > 1)
        check.require(warning, "wsrep_gtid_mode", "ON", "the source cannot follow a failover");
    const auto workers = facts.variable("replica_parallel_workers");
    if (facts.replica.is_replica && workers != "0" && workers != "1")
        check.require(stops_new_source, "replica_preserve_commit_order", "ON",
                      "this replica may log transactions in another order");
}

}  // namespace

bool matches_any(const cdc::table_filter::entry& entry, std::span<const catalog_table> tables) {
    return std::ranges::any_of(tables, [&](const catalog_table& each) {
        return entry.matches(each.name.database, each.name.table);
    });
}

std::string key_problem(const table_name& name, const described_table& table,
                        const source_settings& settings) {
    if (table.definition.key.empty()) return {};
    const auto& options = settings.events;
    const auto relation = relation_of(name, table.definition, options.format);
    std::vector<std::string> key;
    for (const auto index : record_key(relation, options))
        key.push_back(relation.columns[index].name);
    const auto& columns = table.definition.columns;
    const auto is_in_key = [&](const auto& each) { return std::ranges::count(key, each) > 0; };
    const auto is_required = [&](const std::string& each) {
        const auto column = std::ranges::find(columns, each, &column_definition::name);
        return column != columns.end() && !column->is_nullable;
    };
    bool is_covered = false;
    for (const auto& [index, parts] : table.unique_indexes) {
        if (!std::ranges::all_of(parts, is_in_key)) continue;
        if (settings.accepts_differences || std::ranges::all_of(parts, is_required)) return {};
        is_covered = true;
    }
    if (is_covered)
        return "the record key of " + name.text() + " (" + base::join(key, ", ") +
               ") may be null in several rows, and a view or a compacted topic keeps only one of "
               "them; "
               "make it NOT NULL, add the primary key to message.key.columns, or set on_difference "
               "= \"accept\"";
    return "no unique index of " + name.text() + " covers its record key (" +
           base::join(key, ", ") +
           "), so a copy keeps only one of the rows with the same key; add the primary key to "
           "message.key.columns, or create a unique index";
}

std::vector<finding> setting_findings(const server_facts& facts, const source_settings& settings,
                                      std::span<const catalog_table> captured) {
    using enum severity;
    setting_checker check(facts);
    // Before 8.0.30, gtid_executed can have an XA COMMIT that a later read does not see.
    const bool has_early_gtids = !facts.is_mariadb && facts.version < 80030;
    if (has_early_gtids || !facts.variables.contains("binlog_row_metadata"))
        return {{stops_source, "the server has version " + std::string(facts.variable("version")) +
                                   ", but MySQL 8.0.30 or MariaDB 10.5 is required"}};
    check.require_at_start("log_bin", "log_bin and a server_id", "the server writes no binlog");
    check.require(stops_new_source, "binlog_format", "ROW", "the binlog lacks changed rows");
    check.require(stops_new_source, "binlog_row_image", "FULL", "the binlog has partial rows");
    check.require(stops_new_source, "binlog_row_metadata", "FULL",
                  "the binlog lacks the columns' names");
    check_binlog(facts, check.found);
    check_replication(facts, settings, check);
    check.require(warning, "binlog_row_value_options", "''",
                  "the binlog may omit what a trigger changes in a JSON value");
    check.require(warning, "sync_binlog", "1",
                  "a crash of the server's machine can remove transactions from the binlog");
    // MariaDB's 3 flushes each commit too.
    if (facts.variable("innodb_flush_log_at_trx_commit") != "3")
        check.require(warning, "innodb_flush_log_at_trx_commit", "1",
                      "a crash can undo transactions that the binlog keeps");
    if (!facts.has_gtids())
        check.found.push_back(
            {warning, "gtid_mode is " + std::string(facts.variable("gtid_mode")) +
                          ", so the source cannot follow a failover. Run: SET PERSIST "
                          "enforce_gtid_consistency = ON; then "
                          "SET PERSIST gtid_mode to OFF_PERMISSIVE, ON_PERMISSIVE and ON in turn"});
    const auto retention =
        base::parse_number<std::uint64_t>(facts.variable("binlog_expire_logs_seconds")).value_or(0);
    if (retention != 0 && retention < day_seconds)
        check.require(warning, "binlog_expire_logs_seconds", "604800",
                      "a source that stops for that many seconds loses changes");
    if (settings.server_id != 0 && facts.server_id == settings.server_id)
        check.found.push_back({stops_source,
                               "database.server.id is the server's own id; choose another",
                               "database.server.id"});
    for (const auto& each : settings.tables.entries()) {
        const auto& text = each.pattern.text();
        if (facts.variable("lower_case_table_names") == "1" && each.exclude &&
            each.pattern.option() == "tables" && text != base::unicode_lower(text))
            check.found.push_back({stops_source,
                                   "the server stores names in lower case, so !" + text +
                                       " excludes nothing; write !" + base::unicode_lower(text),
                                   "tables"});
    }
    check_filters(facts, settings, captured, check.found);
    return std::move(check.found);
}

// A missing grant is no problem, because signals are read from the binlog.
std::string find_signal_problem(session& server, const source_settings& settings) {
    const auto& name = settings.signals.table;
    if (name.empty()) return {};
    const auto folded = server.query("SELECT LOWER(" + quoted_text(name) +
                                     ") FROM DUAL WHERE @@lower_case_table_names = 1");
    if (folded && !folded->empty() && folded->front()[0] != name)
        return "the server stores names in lower case, so the signals in " + name +
               " have no effect; set signal.data.collection to " + folded->front()[0];
    const auto probe = probe_signal_table(server, settings);
    if (probe || !is_missing_table(probe.error())) return {};
    return "the signal table " + name + " does not exist. Run: CREATE TABLE " +
           quoted_signal_table(settings) +
           " (id VARCHAR(42) PRIMARY KEY, type VARCHAR(32), data TEXT);";
}

std::string grant_advice(std::string_view privilege, const std::string& account) {
    return "Run: GRANT " + std::string(privilege) + " ON *.* TO " + account + ";";
}

result<std::string> read_account(session& server) {
    const auto rows = server.query("SELECT CURRENT_USER()");
    if (!rows) return pass(rows);
    const auto& account = rows->front()[0];
    const auto at = account.rfind('@');
    return quoted_text(account.substr(0, at)) + "@" + quoted_text(account.substr(at + 1));
}

result<std::vector<catalog_table>> list_captured(session& server, const source_settings& settings) {
    auto tables = list_tables(server);
    if (tables)
        std::erase_if(*tables,
                      [&](const catalog_table& each) { return !settings.captures(each.name); });
    return tables;
}

result<std::vector<finding>> pattern_findings(session& server, const source_settings& settings) {
    const auto account = read_account(server);
    const auto captured = account ? list_captured(server, settings) : pass(account);
    if (!captured) return pass(captured);
    std::vector<finding> out;
    check_patterns(server, settings.tables, *captured, *account, out);
    return out;
}

result<std::vector<finding>> table_findings(session& server, const server_facts& facts,
                                            const source_settings& settings,
                                            std::span<const catalog_table> captured,
                                            bool reads_columns) {
    std::vector<finding> out;
    const auto account = read_account(server);
    if (!account) return pass(account);
    if (facts.variable("log_bin") == "ON" && !facts.can_see_binlog && !facts.has_closed_binlog)
        out.push_back({severity::stops_source, "the user may not see the binlog's position. " +
                                                   grant_advice("REPLICATION CLIENT", *account)});
    check_patterns(server, settings.tables, captured, *account, out);
    for (const auto& each : settings.snapshot.only.entries()) {
        if (!matches_any(each, captured))
            out.push_back({severity::warning,
                           each.pattern.text() +
                               " matches no captured table, so it adds none to the snapshot",
                           "snapshot.include.collection.list"});
    }
    for (const auto& each : settings.snapshot.filters) {
        if (std::ranges::none_of(
                captured, [&](const auto& table) { return table.name.text() == each.first; }))
            out.push_back({severity::warning,
                           each.first + " is no captured table; write DATABASE.TABLE",
                           "snapshot.filter"});
    }
    if (auto problem = find_signal_problem(server, settings); !problem.empty())
        out.push_back({severity::warning, std::move(problem), "signal.data.collection"});
    else if (is_signal_table_hidden(server, settings))
        out.push_back({severity::warning,
                       "cannot see whether the signal table " + settings.signals.table +
                           " exists; grant SELECT on it",
                       "signal.data.collection"});
    if (auto checked = check_exclusions(server, settings, out); !checked) return pass(checked);
    if (!reads_columns) return out;
    for (const auto& each : captured) {
        if (each.engine != "InnoDB")
            out.push_back({severity::warning,
                           "table " + each.name.text() + " has the engine " + each.engine +
                               ", so its changes are no part of transactions. Run: ALTER TABLE " +
                               quoted_name(each.name) + " ENGINE = InnoDB;",
                           "tables"});
    }
    auto done = check_columns(server, settings, captured, out);
    if (done && !facts.has_gtids() && settings.snapshot.mode != snapshot_mode::never)
        done = check_locks(server, captured, out);
    if (!done) return pass(done);
    if (facts.logs_cascades()) return out;
    const auto cascades = read_cascade_graph(server, settings);
    if (!cascades) return pass(cascades);
    if (auto text = unreadable_keys_problem(*cascades, settings); !text.empty())
        out.push_back({severity::warning, std::move(text), "dsn"});
    for (const auto& [child, keys] : cascades->keys()) {
        for (const auto& each : keys) {
            if (settings.captures(child) && !settings.rereads_cascades)
                out.push_back({severity::warning,
                               "the foreign key " + each.name + " of " + child.text() +
                                   " cascades changes of " + each.parent.text() +
                                   ", which the binlog omits. Set on_cascade = \"reread\", or "
                                   "change the child rows explicitly",
                               "on_cascade"});
        }
    }
    return out;
}

}  // namespace weir::connectors::mysql
