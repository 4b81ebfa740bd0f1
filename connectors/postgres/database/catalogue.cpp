// Catalog queries for the server, slots, privileges and types. See catalogue_tables.cpp for tables
// and catalogue_publications.cpp for publications.
#include "connectors/postgres/database/catalogue.hpp"

namespace weir::connectors::postgres {
namespace {

using std::string;

string wal_now() {
    return "(CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() "
           "ELSE pg_current_wal_lsn() END)";
}

// What a user may not know is no error of the whole.
std::uint64_t number_or_zero(sql_session& on, const string& sql) {
    const auto row = on.query_row(sql);
    return row ? row->number<std::uint64_t>("value") : 0;
}

string slot_query(std::int32_t version) {
    const string now = wal_now();
    string out =
        "SELECT s.slot_name, s.plugin, s.slot_type = 'logical' AS logical, s.database, "
        "s.temporary, s.active, s.active_pid, s.restart_lsn, s.confirmed_flush_lsn, s.wal_status, "
        "s.safe_wal_size, s.catalog_xmin, r.state, ";
    out += "pg_wal_lsn_diff(" + now + ", s.restart_lsn)::int8 AS kept_bytes, ";
    out += "pg_wal_lsn_diff(" + now + ", s.confirmed_flush_lsn)::int8 AS lag_bytes, ";
    out += version >= 170000 ? "s.failover, s.invalidation_reason, s.synced, "
                             : "NULL AS failover, NULL AS invalidation_reason, false AS synced, ";
    out += version >= 140000
               ? "t.spill_txns, t.spill_bytes, s.two_phase, t.total_txns "
               : "0 AS spill_txns, 0 AS spill_bytes, false AS two_phase, 1 AS total_txns ";
    out += "FROM pg_replication_slots s ";
    out += "LEFT JOIN pg_stat_replication r ON r.pid = s.active_pid ";
    if (version >= 140000) out += "LEFT JOIN pg_stat_replication_slots t USING (slot_name) ";
    return out;
}

slot_facts slot_from(const named_row& row) {
    slot_facts out;
    out.name = row.text("slot_name");
    out.plugin = row.text("plugin");
    out.logical = row.is_true("logical");
    out.database = row.text("database");
    out.temporary = row.is_true("temporary");
    out.active = row.is_true("active");
    out.active_pid = row.number<std::int32_t>("active_pid");
    out.restart = row.log_position("restart_lsn");
    out.confirmed_flush = row.log_position("confirmed_flush_lsn");
    if (row.at("catalog_xmin")) out.catalog_xmin = row.number<std::uint32_t>("catalog_xmin");
    out.wal_status = row.text("wal_status");
    if (row.at("safe_wal_size")) out.safe_wal_size = row.number<std::int64_t>("safe_wal_size");
    out.kept_bytes = row.number<std::int64_t>("kept_bytes");
    out.lag_bytes = row.number<std::int64_t>("lag_bytes");
    if (row.at("failover")) out.failover = row.is_true("failover");
    if (const auto reason = row.at("invalidation_reason"))
        out.invalidation_reason = string(*reason);
    out.spilled_transactions = row.number<std::int64_t>("spill_txns");
    out.spilled_bytes = row.number<std::int64_t>("spill_bytes");
    out.sender_state = row.text("state");
    out.two_phase = row.is_true("two_phase");
    out.synced = row.is_true("synced");
    out.may_have_been_read = row.number<std::int64_t>("total_txns") > 0;
    return out;
}

}  // namespace

database_result<server_facts> read_server_facts(sql_session& on) {
    const auto got = on.query_row(
        "SELECT current_setting('server_version') AS version, pg_is_in_recovery() AS "
        "in_recovery, " +
        wal_now() +
        " AS wal_now, current_database() AS database, current_setting('wal_level') AS wal_level, "
        "(SELECT oid FROM pg_database WHERE datname = current_database()) AS database_id, "
        "current_setting('max_replication_slots') AS slots_max, "
        "(SELECT count(*) FROM pg_replication_slots) AS slots_used, "
        "current_setting('max_wal_senders') AS senders_max, "
        "(SELECT count(*) FROM pg_stat_get_wal_senders()) AS senders_used, "
        "(SELECT setting::int8 FROM pg_settings WHERE name = 'max_slot_wal_keep_size') "
        "AS keep_mebibytes, current_setting('block_size') AS block_size, "
        "current_setting('synchronous_standby_names') AS standbys, pg_backend_pid() AS pid, "
        "current_setting('server_encoding') AS encoding");
    if (!got) return std::unexpected(got.error());
    const auto& row = *got;
    server_facts out;
    out.version = on.server_version();
    out.version_text = row.text("version");
    out.in_recovery = row.is_true("in_recovery");
    out.now = row.log_position("wal_now");
    out.database = row.text("database");
    out.database_id = row.number<oid>("database_id");
    out.wal_level = row.text("wal_level");
    out.lacks_encoding = row.text("encoding") == "SQL_ASCII";
    out.slots_max = row.number<std::int32_t>("slots_max");
    out.slots_used = row.number<std::int32_t>("slots_used");
    out.senders_max = row.number<std::int32_t>("senders_max");
    out.senders_used = row.number<std::int32_t>("senders_used");
    const auto keep_mebibytes = row.number<std::int64_t>("keep_mebibytes", -1);
    if (keep_mebibytes >= 0) out.keep_size_max = keep_mebibytes << 20;
    out.block_size = row.number<std::int64_t>("block_size", 8192);
    out.synchronous_standbys = row.text("standbys");
    out.pooled = row.number<std::int32_t>("pid") != on.process();
    if (out.pooled) on.avoid_prepared_statements();
    out.system_id =
        number_or_zero(on, "SELECT system_identifier AS value FROM pg_control_system()");
    out.timeline = static_cast<std::uint32_t>(
        number_or_zero(on, "SELECT timeline_id AS value FROM pg_control_checkpoint()"));
    return out;
}

database_result<system_identity> identify_system(connection& on_replication) {
    const auto got = on_replication.query("IDENTIFY_SYSTEM");
    if (!got) return std::unexpected(got.error());
    if (got->size() != 1)
        return std::unexpected(database_error{{}, "IDENTIFY_SYSTEM returned no result", false});
    return system_identity{.system_id = number_from<std::uint64_t>(got->text(0, 0)),
                           .timeline = number_from<std::uint32_t>(got->text(0, 1)),
                           .now = lsn_from(got->text(0, 2)).value_or(lsn{}),
                           .database = string(got->text(0, 3))};
}

database_result<std::vector<slot_facts>> read_slots(sql_session& on) {
    const auto got = on.query(slot_query(on.server_version()) + "ORDER BY s.slot_name");
    if (!got) return std::unexpected(got.error());
    std::vector<slot_facts> out;
    out.reserve(got->size());
    for (const auto& row : *got)
        out.push_back(slot_from(row));
    return out;
}

database_result<std::optional<slot_facts>> read_slot(sql_session& on, const string& name) {
    const auto got = on.query(slot_query(on.server_version()) + "WHERE s.slot_name = $1", {name});
    if (!got) return std::unexpected(got.error());
    if (got->empty()) return std::nullopt;
    return slot_from(got->front());
}

database_result<void> drop_slot(sql_session& on, const string& name) {
    return on.execute("SELECT pg_drop_replication_slot($1)", {name});
}

// The messages are Delete, Truncate, and Update with an old key or row.
bool may_hold_deletes(sql_session& on, const string& slot, const string& publication) {
    const auto got = on.query_row(
        "SELECT count(*) >= 100000 OR bool_or(CASE chr(get_byte(data, 0)) WHEN 'D' THEN true "
        "WHEN 'T' THEN true WHEN 'U' THEN chr(get_byte(data, 5)) <> 'N' END) AS may "
        "FROM pg_logical_slot_peek_binary_changes($1, NULL, 100000, 'proto_version', '1', "
        "'publication_names', $2)",
        {slot, connection::identifier(publication)});
    return !got || got->is_true("may");
}

database_result<user_rights> read_rights(sql_session& on) {
    // Managed servers give the right by membership. Another role may be set in this session; who
    // replicates is who logs in.
    const auto got = on.query(
        "SELECT r.rolname, r.rolsuper, r.rolreplication OR EXISTS (SELECT FROM pg_roles g "
        "WHERE g.rolname IN ('rds_replication', 'rds_superuser') "
        "AND pg_has_role(session_user, g.oid, 'MEMBER')) AS replication, "
        "has_database_privilege(current_database(), 'CREATE') AS can_create "
        "FROM pg_roles r WHERE r.rolname = session_user");
    if (!got) return std::unexpected(got.error());
    if (got->size() != 1)
        return std::unexpected(
            database_error{{}, "the role of the current user was not found", false});
    const auto& row = got->front();
    return user_rights{.user = row.string("rolname"),
                       .superuser = row.is_true("rolsuper"),
                       .replication = row.is_true("rolsuper") || row.is_true("replication"),
                       .create_on_database = row.is_true("can_create")};
}

database_result<type_map> read_types(sql_session& on) {
    // int2vector and oidvector have elements, but are not written as arrays are.
    const auto got = on.query(
        "SELECT t.oid, n.nspname, t.typname, t.typtype, t.typcategory, t.typbasetype, t.typtypmod, "
        "coalesce(e.oid, 0) AS element FROM pg_type t "
        "JOIN pg_namespace n ON n.oid = t.typnamespace "
        "LEFT JOIN pg_type e ON e.oid = t.typelem AND e.typarray = t.oid");
    if (!got) return std::unexpected(got.error());
    type_map out;
    out.reserve(got->size());
    for (const auto& row : *got) {
        type each;
        each.id = row.number<oid>("oid");
        each.schema = row.text("nspname");
        each.name = row.text("typname");
        each.kind = row.letter("typtype", 'b');
        each.category = row.letter("typcategory", 'X');
        each.base = row.number<oid>("typbasetype");
        each.modifier = row.number<std::int32_t>("typtypmod", -1);
        each.element = row.number<oid>("element");
        out.emplace(each.id, std::move(each));
    }
    const auto labels =
        on.query("SELECT enumtypid, enumlabel FROM pg_enum ORDER BY enumtypid, enumsortorder");
    if (!labels) return std::unexpected(labels.error());
    for (const auto& row : *labels) {
        const auto found = out.find(row.number<oid>("enumtypid"));
        if (found != out.end()) found->second.labels.emplace_back(row.text("enumlabel"));
    }
    return out;
}

}  // namespace weir::connectors::postgres
