// Catalog queries for the server, slots, privileges and types. See catalogue_tables.cpp for tables
// and catalogue_publications.cpp for publications.
#include "connectors/postgres/database/catalogue.hpp"

#include "connectors/postgres/database/cells.hpp"

namespace weir::connectors::postgres {
namespace {

using std::string;

string wal_now() {
    return "(CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() "
           "ELSE pg_current_wal_lsn() END)";
}

// What a user may not know is no error of the whole.
std::uint64_t number_or_zero(connection& on, const string& sql) {
    const auto got = on.query(sql);
    return got && got->size() == 1 ? number_at<std::uint64_t>(*got, 0, 0) : 0;
}

string slot_query(std::int32_t version) {
    const string now = wal_now();
    string out =
        "SELECT s.slot_name, s.plugin, s.slot_type = 'logical', s.database, s.temporary, s.active, "
        "s.active_pid, s.restart_lsn, s.confirmed_flush_lsn, s.wal_status, s.safe_wal_size, "
        "pg_wal_lsn_diff(" +
        now + ", s.restart_lsn)::int8, pg_wal_lsn_diff(" + now + ", s.confirmed_flush_lsn)::int8, ";
    out += version >= 170000 ? "s.failover, s.invalidation_reason, " : "NULL, NULL, ";
    out += version >= 140000 ? "t.spill_txns, t.spill_bytes, " : "0, 0, ";
    out += "r.state, ";
    out += version >= 140000 ? "s.two_phase, " : "false, ";
    out += version >= 170000 ? "s.synced " : "false ";
    out += "FROM pg_replication_slots s ";
    out += "LEFT JOIN pg_stat_replication r ON r.pid = s.active_pid ";
    if (version >= 140000) out += "LEFT JOIN pg_stat_replication_slots t USING (slot_name) ";
    return out;
}

slot_facts slot_at(const rows& from, std::size_t row) {
    slot_facts out;
    out.name = from.text(row, 0);
    out.plugin = from.text(row, 1);
    out.logical = truth_at(from, row, 2);
    out.database = from.text(row, 3);
    out.temporary = truth_at(from, row, 4);
    out.active = truth_at(from, row, 5);
    out.active_pid = number_at<std::int32_t>(from, row, 6);
    out.restart = lsn_at(from, row, 7);
    out.confirmed_flush = lsn_at(from, row, 8);
    out.wal_status = from.text(row, 9);
    if (from.at(row, 10)) out.safe_wal_size = number_at<std::int64_t>(from, row, 10);
    out.kept_bytes = number_at<std::int64_t>(from, row, 11);
    out.lag_bytes = number_at<std::int64_t>(from, row, 12);
    if (from.at(row, 13)) out.failover = truth_at(from, row, 13);
    if (const auto reason = from.at(row, 14)) out.invalidation_reason = string(*reason);
    out.spilled_transactions = number_at<std::int64_t>(from, row, 15);
    out.spilled_bytes = number_at<std::int64_t>(from, row, 16);
    out.sender_state = from.text(row, 17);
    out.two_phase = truth_at(from, row, 18);
    out.synced = truth_at(from, row, 19);
    return out;
}

}  // namespace

database_result<server_facts> read_server_facts(connection& on) {
    const auto got = on.query(
        "SELECT current_setting('server_version'), pg_is_in_recovery(), " + wal_now() +
        ", current_database(), current_setting('wal_level'), "
        "current_setting('max_replication_slots'), (SELECT count(*) FROM pg_replication_slots), "
        "current_setting('max_wal_senders'), "
        "(SELECT count(*) FROM pg_stat_get_wal_senders()), "
        "(SELECT setting::int8 FROM pg_settings WHERE name = 'max_slot_wal_keep_size'), "
        "current_setting('block_size'), current_setting('synchronous_standby_names'), "
        "pg_backend_pid()");
    if (!got) return std::unexpected(got.error());
    if (got->size() != 1)
        return std::unexpected(database_error{{}, "the query returned no result", false});
    server_facts out;
    out.version = on.server_version();
    out.version_text = got->text(0, 0);
    out.in_recovery = truth_at(*got, 0, 1);
    out.now = lsn_at(*got, 0, 2);
    out.database = got->text(0, 3);
    out.wal_level = got->text(0, 4);
    out.slots_max = number_at<std::int32_t>(*got, 0, 5);
    out.slots_used = number_at<std::int32_t>(*got, 0, 6);
    out.senders_max = number_at<std::int32_t>(*got, 0, 7);
    out.senders_used = number_at<std::int32_t>(*got, 0, 8);
    const auto keep_mebibytes = number_at<std::int64_t>(*got, 0, 9, -1);
    if (keep_mebibytes >= 0) out.keep_size_max = keep_mebibytes << 20;
    out.block_size = number_at<std::int64_t>(*got, 0, 10, 8192);
    out.synchronous_standbys = got->text(0, 11);
    out.pooled = number_at<std::int32_t>(*got, 0, 12) != on.process();
    out.system_id = number_or_zero(on, "SELECT system_identifier FROM pg_control_system()");
    out.timeline = static_cast<std::uint32_t>(
        number_or_zero(on, "SELECT timeline_id FROM pg_control_checkpoint()"));
    return out;
}

database_result<system_identity> identify_system(connection& on_replication) {
    const auto got = on_replication.query("IDENTIFY_SYSTEM");
    if (!got) return std::unexpected(got.error());
    if (got->size() != 1)
        return std::unexpected(database_error{{}, "IDENTIFY_SYSTEM returned no result", false});
    return system_identity{.system_id = number_at<std::uint64_t>(*got, 0, 0),
                           .timeline = number_at<std::uint32_t>(*got, 0, 1),
                           .now = lsn_at(*got, 0, 2),
                           .database = string(got->text(0, 3))};
}

database_result<std::vector<slot_facts>> read_slots(connection& on) {
    const auto got = on.query(slot_query(on.server_version()) + "ORDER BY 1");
    if (!got) return std::unexpected(got.error());
    std::vector<slot_facts> out;
    out.reserve(got->size());
    for (std::size_t row = 0; row < got->size(); ++row)
        out.push_back(slot_at(*got, row));
    return out;
}

database_result<std::optional<slot_facts>> read_slot(connection& on, const string& name) {
    const string parameters[] = {name};
    const auto got =
        on.query(slot_query(on.server_version()) + "WHERE s.slot_name = $1", parameters);
    if (!got) return std::unexpected(got.error());
    if (got->size() == 0) return std::nullopt;
    return slot_at(*got, 0);
}

database_result<user_rights> read_rights(connection& on) {
    // Managed servers give the right by membership. Another role may be set in this session; who
    // replicates is who logs in.
    const auto got = on.query(
        "SELECT session_user, r.rolsuper, r.rolreplication OR EXISTS (SELECT FROM pg_roles g "
        "WHERE g.rolname IN ('rds_replication', 'rds_superuser') "
        "AND pg_has_role(session_user, g.oid, 'MEMBER')), "
        "has_database_privilege(current_database(), 'CREATE') "
        "FROM pg_roles r WHERE r.rolname = session_user");
    if (!got) return std::unexpected(got.error());
    if (got->size() != 1)
        return std::unexpected(
            database_error{{}, "the role of the current user was not found", false});
    return user_rights{.user = string(got->text(0, 0)),
                       .superuser = truth_at(*got, 0, 1),
                       .replication = truth_at(*got, 0, 1) || truth_at(*got, 0, 2),
                       .create_on_database = truth_at(*got, 0, 3)};
}

database_result<type_map> read_types(connection& on) {
    // int2vector and oidvector have elements, but are not written as arrays are.
    const auto got = on.query(
        "SELECT t.oid, n.nspname, t.typname, t.typtype, t.typcategory, t.typbasetype, t.typtypmod, "
        "coalesce(e.oid, 0) FROM pg_type t JOIN pg_namespace n ON n.oid = t.typnamespace "
        "LEFT JOIN pg_type e ON e.oid = t.typelem AND e.typarray = t.oid");
    if (!got) return std::unexpected(got.error());
    type_map out;
    out.reserve(got->size());
    for (std::size_t row = 0; row < got->size(); ++row) {
        type each;
        each.id = number_at<oid>(*got, row, 0);
        each.schema = got->text(row, 1);
        each.name = got->text(row, 2);
        each.kind = letter_at(*got, row, 3, 'b');
        each.category = letter_at(*got, row, 4, 'X');
        each.base = number_at<oid>(*got, row, 5);
        each.modifier = number_at<std::int32_t>(*got, row, 6, -1);
        each.element = number_at<oid>(*got, row, 7);
        out.emplace(each.id, std::move(each));
    }
    const auto labels =
        on.query("SELECT enumtypid, enumlabel FROM pg_enum ORDER BY enumtypid, enumsortorder");
    if (!labels) return std::unexpected(labels.error());
    for (std::size_t row = 0; row < labels->size(); ++row) {
        const auto found = out.find(number_at<oid>(*labels, row, 0));
        if (found != out.end()) found->second.labels.emplace_back(labels->text(row, 1));
    }
    return out;
}

}  // namespace weir::connectors::postgres
