#include "connectors/postgres/sink/target_database.hpp"

#include <algorithm>

#include "base/text/lists.hpp"
#include "connectors/postgres/database/failure.hpp"
#include "connectors/postgres/database/open_transactions.hpp"
#include "connectors/postgres/sink/value_text.hpp"

namespace weir::connectors::postgres {
namespace {

// Triggers and checks commonly name objects of `public` without their schema. The idle timeout ends
// the transaction of a frozen node; a running task sends a statement every second.
constexpr auto target_settings =
    "SET search_path = public; SET default_transaction_isolation = 'read committed'; "
    "SET enable_seqscan = off; SET jit = off; SET plan_cache_mode = force_generic_plan; "
    "SET array_nulls = on; SET xmloption = content; SET client_min_messages = error; "
    "SET idle_in_transaction_session_timeout = '12s'";

std::string text_array(const std::vector<std::string>& items) {
    std::string out = "{";
    for (const auto& each : items)
        append_element(out.append(out.size() > 1 ? "," : ""), each);
    return out + "}";
}

// The sink's name, then arrays of the topics, partitions, topic ids and offsets.
sql_session::parameter_list offset_parameters(const std::string& sink,
                                              const stored_offsets& offsets) {
    std::vector<std::string> columns[4];
    for (const auto& [partition, offset] : offsets) {
        columns[0].push_back(partition.first);
        columns[1].push_back(std::to_string(partition.second));
        columns[2].push_back(std::to_string(offset.topic_id));
        columns[3].push_back(std::to_string(offset.next));
    }
    sql_session::parameter_list out = {sink};
    for (const auto& each : columns)
        out.push_back(text_array(each));
    return out;
}
constexpr auto given_offsets =
    "unnest($2::text[], $3::int4[], $4::int8[], $5::int8[]) s(t, p, id, next)";

std::unexpected<database_error> offsets_changed() {
    return obstacle(
        "the offsets in the target have changed: it was restored, or another sink with this name "
        "writes to it");
}

database_result<void> skip_triggers(sql_session& on) {
    auto done = on.execute("SET session_replication_role = replica");
    if (done || done.error().sqlstate != "42501") return done;
    const auto user = on.query_row("SELECT quote_ident(current_user) AS role");
    if (!user) return std::unexpected(user.error());
    return obstacle(
        "triggers = \"skip\" needs the permission to set session_replication_role; run: " +
        (on.server_version() < 150000
             ? "ALTER ROLE " + user->string("role") + " SUPERUSER;"
             : "GRANT SET ON PARAMETER session_replication_role TO " + user->string("role") + ";"));
}

}  // namespace

bool is_refusal(const database_error& error) {
    const auto& state = error.sqlstate;
    return state == "55000" || state == "55006" ||
           std::ranges::count(base::split("0A 22 23 2B 3F 42 54 P0", ' '), state.substr(0, 2)) > 0;
}

database_result<std::unique_ptr<sql_session>> open_target(const sink_options& options) {
    auto opened = sql_session::open(options.connection);
    if (!opened) return obstacle("cannot connect to the target: " + explain(opened.error()));
    auto& session = **opened;
    if (session.server_version() < 130000) return obstacle("the target needs Postgres 13 or newer");
    auto done = session.execute(target_settings);
    // The server then cancels a statement when the task stops or dies. Some platforms cannot do so.
    if (done && session.server_version() >= 140000)
        (void)session.execute("SET client_connection_check_interval = '200ms'");
    if (done && options.skips_triggers) done = skip_triggers(session);
    if (!done) return std::unexpected(done.error());
    return opened;
}

database_result<void> find_default_schema(sql_session& on, sink_options& options) {
    if (!options.uses_search_path) return {};
    const auto found = on.query(
        "SET LOCAL search_path TO DEFAULT; SELECT pg_catalog.current_schema() AS first, relname, "
        "nspname FROM (SELECT) one LEFT JOIN (pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n "
        "ON n.oid = relnamespace) ON relkind IN ('r', 'p', 'v', 'f') AND nspname NOT IN "
        "(pg_catalog.current_schema(), 'pg_catalog') AND pg_catalog.pg_table_is_visible(c.oid)");
    if (!found) return std::unexpected(found.error());
    for (const auto& row : *found) {
        options.default_schema = row.text("first");
        if (row.at("relname")) options.visible_tables[row.string("relname")] = row.text("nspname");
    }
    return {};
}

database_result<bool> check_state_rights(sql_session& on, const std::string& schema) {
    const auto found = on.query(
        "SELECT format('%I.%I', nspname, relname) AS name, quote_ident(current_user) AS role, "
        "has_table_privilege(c.oid, 'SELECT') AND has_table_privilege(c.oid, 'INSERT') AND "
        "has_table_privilege(c.oid, 'UPDATE') AS may FROM pg_class c JOIN pg_namespace n ON n.oid "
        "= relnamespace "
        "WHERE nspname = $1 AND relname IN ('offsets', 'sinks', 'tables')",
        {schema});
    if (!found) return std::unexpected(found.error());
    const bool exist = found->size() == 3;
    if (auto may = check_schema_right(on, schema, exist ? schema_right::use : schema_right::create);
        !may)
        return std::unexpected(may.error());
    std::vector<std::string> denied;
    for (const auto& each : *found) {
        if (!each.is_true("may")) denied.push_back(each.string("name"));
    }
    if (denied.empty()) return exist;
    return obstacle(
        "permission denied for the sink's own tables; run: GRANT SELECT, INSERT, UPDATE ON " +
        base::join(denied, ", ") + " TO " + found->front().string("role") + ";");
}

target_database::target_database(const sink_options& options)
    : options_(options), state_(connection::identifier(options.state_schema) + ".") {}

database_result<void> target_database::open_into(std::unique_ptr<sql_session>& session) {
    auto options = options_;
    options.connection.stop = stop_.get_token();
    if (main_) options.connection.at = main_->place();
    auto opened = open_target(options);
    if (!opened) return std::unexpected(opened.error());
    const std::scoped_lock lock(mutex_);
    session = std::move(*opened);
    if (stop_.stop_requested()) session->interrupt();
    return {};
}

// Postgres 13 does not notice a closed connection during a statement, which would keep its locks.
target_database::~target_database() {
    if (!is_in_transaction_ || !stop_.stop_requested() || process_to_cancel_ == 0) return;
    auto server = options_.connection;
    server.at = main_->place();
    server.connect_timeout = std::chrono::seconds(1);
    if (const auto other = sql_session::open(server))
        (void)(*other)->execute(
            "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE pid = $1 AND "
            "application_name = current_setting('application_name')",
            {std::to_string(process_to_cancel_)});
}

void target_database::interrupt() {
    const std::scoped_lock lock(mutex_);
    stop_.request_stop();
    if (main_) main_->interrupt();
    if (side_) side_->interrupt();
}

database_result<void> target_database::open() {
    if (auto opened = open_into(main_); !opened) return opened;
    if (main_->server_version() < 140000) process_to_cancel_ = main_->process();
    // For is_sink_connected(). A role that may not lock is still known by its application_name.
    (void)main_->query("SELECT pg_advisory_lock_shared(x'77656972'::int4, hashtext($1))",
                       {options_.state_schema + "." + options_.name});
    end_frozen_sessions();
    const auto timeout = main_->query_row("SHOW lock_timeout");
    if (!timeout) return std::unexpected(timeout.error());
    lock_timeout_ = timeout->string("lock_timeout");
    const auto exist = check_state_rights(*main_, options_.state_schema);
    if (!exist) return std::unexpected(exist.error());
    if (!*exist) {
        if (auto made = create_tables(); !made) return made;
    }
    return open_notes();
}

// The idle timeout does not apply within a statement, where the server may wait for the rest of a
// COPY. A write has at most a few megabytes. Best effort, because the role may have changed.
void target_database::end_frozen_sessions() {
    (void)main_->query(
        "SELECT pg_terminate_backend(a.pid) FROM pg_stat_activity a JOIN pg_locks l USING (pid) "
        "WHERE datname = current_database() AND locktype = 'advisory' AND objsubid = 2 AND classid "
        "= x'77656972'::int4::oid AND objid = hashtext($1)::oid AND xact_start IS NOT NULL AND "
        "wait_event_type = 'Client' AND state_change < now() - interval '10s'",
        {options_.state_schema + "." + options_.name});
}

database_result<void> target_database::open_notes() {
    auto usable = can_use_notes(*main_, options_.state_schema);
    if (usable && !*usable &&
        check_schema_right(*main_, options_.state_schema, schema_right::create)) {
        auto made = define("CREATE TABLE IF NOT EXISTS " + state_ + "notes (LIKE " + state_ +
                           "tables INCLUDING INDEXES)");
        if (!made) return made;
        usable = can_use_notes(*main_, options_.state_schema);
    }
    if (!usable) return std::unexpected(usable.error());
    has_notes_ = *usable;
    return {};
}

database_result<bool> target_database::began_earlier() {
    const auto has_read =
        "EXISTS (SELECT FROM " + state_ + "offsets WHERE sink = $1 AND next_offset > 0)";
    auto sql = "SELECT " + has_read + " AS earlier";
    if (has_notes_) {
        const auto notes = state_ + "notes";
        auto done = main_->execute(
            "INSERT INTO " + notes + " SELECT $1::text, '', '', '', '', '', " +
                "json_build_object('began_earlier', " + has_read + " AND NOT EXISTS (SELECT FROM " +
                notes + " WHERE sink = $1)) WHERE NOT EXISTS (SELECT FROM " + notes +
                " WHERE sink = $1 AND topic = '') ON CONFLICT DO NOTHING",
            {options_.name});
        if (!done) return std::unexpected(done.error());
        sql = "SELECT (definition ->> 'began_earlier')::bool AS earlier FROM " + notes +
              " WHERE sink = $1 AND topic = ''";
    }
    const auto rows = main_->query(sql, {options_.name});
    if (!rows) return std::unexpected(rows.error());
    return !rows->empty() && rows->front().is_true("earlier");
}

database_result<void> target_database::create_tables() {
    if (auto made = create_schema(options_.state_schema); !made) return made;
    const auto create = "CREATE TABLE IF NOT EXISTS " + state_;
    return define(
        create +
        "offsets (sink text, topic text, partition integer, topic_id bigint NOT NULL, "
        "next_offset bigint NOT NULL, PRIMARY KEY (sink, topic, partition)); " +
        create +
        "sinks (sink text PRIMARY KEY, state text NOT NULL, loading text[] NOT NULL, "
        "updated_at timestamptz NOT NULL); " +
        create +
        "tables (sink text, topic text, source_schema text, source_table text, "
        "target_schema text NOT NULL, target_table text NOT NULL, definition json NOT NULL, "
        "PRIMARY KEY (sink, topic, source_schema, source_table))");
}

database_result<sql_session*> target_database::side_session() {
    if (side_) return side_.get();
    if (auto opened = open_into(side_); !opened) return std::unexpected(opened.error());
    return side_.get();
}

database_result<void> target_database::define(const std::string& sql) {
    const auto side = side_session();
    if (!side) return std::unexpected(side.error());
    auto done =
        (*side)->execute("SELECT pg_advisory_xact_lock(x'77656972'::int8); " + sql);  // "weir"
    if (!done && done.error().sqlstate == "42710") return {};  // another sink created it meanwhile
    if (!done && done.error().sqlstate == "42501") done.error().text += "; run: " + sql + ";";
    return done;
}

// Autovacuum yields only to a statement that has waited for deadlock_timeout, so every fourth turn
// is longer.
database_result<void> target_database::alter(const std::string& sql) {
    constexpr int turns_max = 8;
    for (int turn = 1;; ++turn) {
        auto done = main_->execute(
            std::string("SAVEPOINT ddl; SET LOCAL lock_timeout = ") +
            (turn % 4 == 0 ? "1200; " : "200; ") + sql +
            "; SET LOCAL lock_timeout = " + connection::literal(lock_timeout_) + "; RELEASE ddl");
        if (done || !main_->execute("ROLLBACK TO ddl; RELEASE ddl")) return done;
        if (done.error().sqlstate != "55P03" || turn == turns_max) return done;
        if (auto paused = main_->execute("SELECT pg_sleep(0.8)"); !paused) return paused;
    }
}

database_result<void> target_database::lock_parent(const std::string& table) {
    if (table.empty()) return {};
    auto locked = alter("LOCK TABLE ONLY " + table);
    return locked || is_refusal(locked.error()) ? database_result<void>() : locked;
}

database_result<void> target_database::create_schema(const std::string& schema) {
    if (auto may = check_schema_right(*main_, schema, schema_right::create); !may) return may;
    const auto found = main_->query("SELECT FROM pg_namespace WHERE nspname = $1", {schema});
    if (!found) return std::unexpected(found.error());
    if (!found->empty()) return {};
    return define("CREATE SCHEMA IF NOT EXISTS " + connection::identifier(schema));
}

// The lock waits for a commit of an earlier task whose outcome is not yet known.
database_result<stored_offsets> target_database::read_offsets(const stored_offsets& of) {
    const auto found = main_->query_prepared(
        std::string("SELECT o.* FROM ") + given_offsets + ", LATERAL (SELECT * FROM " + state_ +
            "offsets WHERE sink = $1 AND topic = s.t AND partition = s.p " +
            (is_in_transaction_ ? "FOR UPDATE" : "LIMIT 1") + ") o",
        offset_parameters(options_.name, of));
    if (!found) return std::unexpected(found.error());
    auto out = of;
    for (auto& each : out)
        each.second = {};
    for (const auto& row : *found) {
        out[{row.string("topic"), row.number<std::int32_t>("partition")}] = {
            row.number<std::uint32_t>("topic_id"), row.number<std::int64_t>("next_offset")};
    }
    return out;
}

database_result<stored_offsets> target_database::claim(std::span<const weir_partition> partitions) {
    stored_offsets wanted;
    for (const auto& each : partitions)
        wanted[{std::string(sdk::view(each.topic)), each.partition}] = {};
    auto found = read_offsets(wanted);
    if (!found) return found;
    for (const auto& [partition, offset] : *found)
        expected_[partition] = offset;
    return found;
}

void target_database::release(std::span<const weir_partition> partitions) {
    for (const auto& each : partitions)
        expected_.erase({std::string(sdk::view(each.topic)), each.partition});
}

database_result<void> target_database::verify_offsets() {
    const auto found = read_offsets(expected_);
    if (!found) return std::unexpected(found.error());
    if (*found != expected_) return offsets_changed();
    return {};
}

database_result<void> target_database::set_offsets(std::span<const weir_partition> partitions) {
    // These offsets must not make a new sink look like one of an earlier release.
    if (const auto known = began_earlier(); !known) return std::unexpected(known.error());
    stored_offsets wanted;
    for (const auto& each : partitions)
        wanted[{std::string(sdk::view(each.topic)), each.partition}].next = each.offset;
    const auto table = state_ + "offsets";
    // A topic that `offsets` lacks has got its name from a router.
    const auto notes =
        "notes AS (UPDATE " + state_ +
        "notes SET definition = (definition::jsonb - 'flaw' - 'has_rows' - 'writer')::json "
        "WHERE sink = $1 AND (topic = ANY ($2::text[]) OR topic NOT IN (SELECT topic FROM " +
        table + " WHERE sink = $1))), ";
    auto done = main_->execute(
        "WITH " + (has_notes_ ? notes : "") + "deleted AS (DELETE FROM " + table + " USING " +
            given_offsets +
            " WHERE sink = $1 AND topic = t AND partition = p AND s.next < 0) INSERT INTO " +
            table + " SELECT $1, * FROM " + given_offsets +
            " WHERE s.next >= 0 ON CONFLICT (sink, topic, partition) DO UPDATE SET topic_id = 0, "
            "next_offset = excluded.next_offset",
        offset_parameters(options_.name, wanted));
    if (!done && done.error().sqlstate == "42501")
        done.error().text += "; grant DELETE on " + table + " to the sink's role";
    return done;
}

database_result<void> target_database::begin() {
    if (is_in_transaction_) return {};
    is_in_transaction_ = true;
    // A check at the commit could not name the record that fails it.
    if (auto begun = main_->execute("BEGIN; SET CONSTRAINTS ALL IMMEDIATE"); !begun) return begun;
    return verify_offsets();
}

database_result<void> target_database::defer_constraints() {
    if (std::exchange(defers_, true)) return {};
    return main_->execute("SET CONSTRAINTS ALL DEFERRED");
}

database_result<bool> target_database::check_constraints() {
    if (!defers_) return true;
    auto done = main_->execute(
        "SAVEPOINT checks; SET CONSTRAINTS ALL IMMEDIATE; SET CONSTRAINTS ALL DEFERRED; RELEASE "
        "checks");
    if (done) return true;
    if (done.error().sqlstate.starts_with("23"))
        done = main_->execute("ROLLBACK TO checks; RELEASE checks");
    if (!done) return std::unexpected(done.error());
    return false;
}

// An unused sequence has no last value, so nextval() finds where it stands.
database_result<void> target_database::advance_sequence(const std::string& sequence,
                                                        std::int64_t largest) {
    const auto done = main_->query_prepared(
        "SELECT setval(seqrelid, least($2::int8, seqmax)) FROM pg_sequence WHERE seqrelid = "
        "to_regclass($1) "
        "AND $2::int8 > coalesce(pg_sequence_last_value(to_regclass($1)), "
        "nextval(to_regclass($1)))",
        {sequence, std::to_string(largest)});
    if (!done) return std::unexpected(done.error());
    return {};
}

database_result<void> target_database::commit(const stored_offsets& offsets,
                                              const std::vector<std::string>& loading) {
    stored_offsets changed;
    std::size_t added = 0;
    for (const auto& [partition, offset] : offsets) {
        auto& expected = expected_[partition];
        if (offset.next < 0 || offset == expected) continue;
        added += expected.next < 0 ? 1 : 0;
        expected = changed[partition] = offset;
    }
    auto parameters = offset_parameters(options_.name, changed);
    parameters.push_back(text_array(loading));
    parameters.emplace_back(loading.empty() ? "streaming" : "loading");
    const auto stored = main_->query_prepared(
        "WITH state AS (INSERT INTO " + state_ +
            "sinks VALUES ($1, $7, $6::text[], clock_timestamp()) "
            "ON CONFLICT (sink) DO UPDATE SET state = excluded.state, loading = excluded.loading, "
            "updated_at = excluded.updated_at), written AS (INSERT INTO " +
            state_ + "offsets SELECT $1, * FROM " + given_offsets +
            " ON CONFLICT (sink, topic, partition) DO UPDATE SET topic_id = excluded.topic_id, "
            "next_offset = excluded.next_offset RETURNING xmax = 0 AS is_fresh) SELECT count(*) "
            "FROM "
            "written WHERE is_fresh",
        parameters);
    if (!stored) return std::unexpected(stored.error());
    // A row that did not exist could not be locked, so another writer may have inserted it.
    if (stored->front().number<std::size_t>("count") != added) return offsets_changed();
    is_in_transaction_ = false;
    defers_ = false;
    auto done = main_->commit();
    if (!done && done.error().sqlstate.starts_with("23"))
        done.error().text +=
            "; this deferred constraint does not hold for the source's rows: correct them, drop "
            "it, or set triggers = \"skip\"";
    return done;
}

std::string state_table(const sink_options& options, std::string_view name) {
    return connection::identifier(options.state_schema).append(".").append(name);
}

// An earlier release takes no lock, and `dsn` may set another application_name. A sink with the
// name of the asking one is known only by its lock, because both have the same application_name.
database_result<bool> is_sink_connected(sql_session& on, const sink_name& sink,
                                        const sink_options& asking) {
    const auto found = on.query(
        "SELECT FROM pg_locks l JOIN pg_database d ON d.oid = l.database WHERE datname = "
        "current_database() AND locktype = 'advisory' AND objsubid = 2 AND classid = "
        "x'77656972'::int4::oid AND objid = hashtext($1)::oid UNION ALL SELECT FROM "
        "pg_stat_activity WHERE datname = current_database() AND application_name = $2::name AND "
        "pid <> pg_backend_pid() AND $3::bool",
        {sink.state_schema + "." + sink.name, "weir sink " + sink.name,
         sink.name == asking.name ? "false" : "true"});
    if (!found) return std::unexpected(found.error());
    return !found->empty();
}

database_result<bool> can_use_notes(sql_session& on, const std::string& schema) {
    const auto found = on.query(
        "SELECT FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE nspname = $1 AND "
        "relname = 'notes' AND has_table_privilege(c.oid, 'SELECT') AND "
        "has_table_privilege(c.oid, 'INSERT') AND has_table_privilege(c.oid, 'UPDATE') AND EXISTS "
        "(SELECT FROM pg_attribute WHERE attrelid = c.oid AND attname = 'target_schema')",
        {schema});
    if (!found) return std::unexpected(found.error());
    return !found->empty();
}

database_result<std::vector<stored_table>> read_stored_tables(sql_session& on,
                                                              const sink_options& options,
                                                              std::string_view from) {
    const auto found =
        on.query("SELECT * FROM " + state_table(options, from) + " WHERE sink = $1 AND topic <> ''",
                 {options.name});
    if (!found) return std::unexpected(found.error());
    std::vector<stored_table> out;
    for (const auto& row : *found) {
        out.push_back({row.string("topic"),
                       {row.string("source_schema"), row.string("source_table")},
                       {row.string("target_schema"), row.string("target_table")},
                       row.string("definition")});
    }
    return out;
}

database_result<void> target_database::store_table(const stored_table& table,
                                                   std::string_view into) {
    return main_->execute("INSERT INTO " + state_table(options_, into) +
                              " VALUES ($1, $2, $3, $4, $5, $6, $7) "
                              "ON CONFLICT (sink, topic, source_schema, source_table) DO UPDATE "
                              "SET target_schema = $5, target_table = $6, definition = $7",
                          {options_.name, table.topic, table.source.schema, table.source.table,
                           table.target.schema, table.target.table, table.definition});
}

database_result<void> target_database::forget_table(const stored_table& table) {
    for (const std::string name : {"tables", "notes"}) {
        if (name == "notes" && !has_notes_) break;
        auto done = main_->execute(
            "DELETE FROM " + state_ + name +
                " WHERE sink = $1 AND topic = $2 AND source_schema = $3 AND source_table = $4",
            {options_.name, table.topic, table.source.schema, table.source.table});
        if (!done && done.error().sqlstate == "42501")
            done.error().text += "; grant DELETE on " + state_ + name + " to the sink's role";
        if (!done) return done;
    }
    return {};
}

// The failed transaction may still hold locks, so it ends first.
std::string target_database::lock_holders(std::vector<std::string> tables) {
    if (!main_ || !main_->execute("ROLLBACK")) return {};
    for (const auto* each : {"offsets", "sinks", "tables"})
        tables.push_back(state_ + each);
    const auto found = read_lock_holders(*main_, tables);
    return found && !found->some.empty() ? "; its tables are locked by " + text_of(*found) : "";
}

}  // namespace weir::connectors::postgres
