// Shows and changes the WAL position in Debezium's form: {"server": PREFIX} with {"lsn": NUMBER}.
// The other stored partitions stay hidden; they hold the salt of hashed keys, among other things.
#include <algorithm>
#include <tuple>

#include "base/json/value.hpp"
#include "connect/sdk/host_settings.hpp"
#include "connectors/postgres/source/source.hpp"

namespace weir::connectors::postgres {
namespace {

using offset_json = base::json::value;

lsn given_lsn(const offset_json& value) {
    if (value.is_string()) return lsn_from(value.string()).value_or(lsn());
    return {static_cast<std::uint64_t>(std::max<std::int64_t>(value.integer().value_or(0), 0))};
}

// Debezium's lsn is that of its last event, which may precede the last commit.
lsn resume_lsn(const offset_json& offset) {
    return std::max(given_lsn(offset["lsn"]), given_lsn(offset["lsn_commit"]));
}

std::int64_t commit_time_of(const offset_json& offset) {
    return offset["ts_usec"].integer().value_or(0);
}

// Only Debezium writes lsn_proc, once it has streamed a change.
bool is_streamed(const offset_json& offset) {
    return given_lsn(offset["lsn_proc"]).is_set();
}

// The stream repeats the transaction of such an offset, also if keepalives move the position first.
bool is_within_transaction(const offset_json& offset) {
    const auto kind = offset["messageType"].string();
    if (kind == "BEGIN" || kind == "MESSAGE") return !offset["txId"].is_null();
    return kind == "INSERT" || kind == "UPDATE" || kind == "DELETE" || kind == "TRUNCATE";
}

std::string shown_offset(const position& at) {
    // On the way back, Debezium needs its own offset to skip the changes that it has written.
    const auto taken_over = offset_json::parse(at.delivered.offset);
    if (taken_over && (resume_lsn(*taken_over) == at.at || is_within_transaction(*taken_over)))
        return at.delivered.offset;
    auto out = offset_json::object({{"lsn", at.at.bytes}});
    if (at.transaction != 0) out.set("txId", at.transaction);
    if (at.transaction != 0 && at.committed_us != 0) out.set("ts_usec", at.committed_us);
    if (at.snapshot == snapshot_state::running) {
        out.set("snapshot", "INITIAL");
        out.set("snapshot_completed", false);
    }
    return out.dump();
}

bool ends_snapshot(const offset_json& offset) {
    return offset["snapshot_completed"].is_true() || offset["last_snapshot_record"].is_true();
}

// Debezium 2 writes "snapshot": true, and Debezium 3 the kind of the snapshot.
bool is_within_snapshot(const offset_json& offset) {
    return !ends_snapshot(offset) &&
           (offset["snapshot"].is_true() || offset["snapshot"].string() == "INITIAL");
}

// After a restart of Debezium, its offsets lack the collections until the next chunk.
bool is_within_incremental_snapshot(const offset_json& offset) {
    return !offset["incremental_snapshot_collections"].is_null() ||
           (!ends_snapshot(offset) && offset["snapshot"].string() == "INCREMENTAL");
}

bool is_within_signalled_snapshot(const offset_json& offset) {
    return is_within_incremental_snapshot(offset) ||
           (!ends_snapshot(offset) && offset["snapshot"].string() == "BLOCKING");
}

// Debezium's first snapshot belongs to no streamed transaction. Later ones keep the stream's
// offset. A chunk of an incremental snapshot precedes the event whose offset it has.
delivered_changes delivered_by_debezium(const offset_json& offset) {
    const auto& snapshot = offset["snapshot"];
    const bool is_chunk = snapshot.string() == "INCREMENTAL";
    if (!is_streamed(offset)) return {};
    if (!snapshot.is_null() && !is_chunk && snapshot.string() != "BLOCKING") return {};
    const auto transaction = static_cast<std::uint32_t>(offset["txId"].integer().value_or(0));
    const auto last = given_lsn(offset["lsn"]);
    // These two kinds may not advance lsn_proc, and a later row may have the same LSN.
    if (offset["messageType"].string() == "BEGIN") return {.transaction = transaction, .last = {}};
    if (offset["messageType"].string() == "MESSAGE")
        return {.transaction = transaction, .last = last};
    if (given_lsn(offset["lsn_proc"]) != last) return {};
    const auto count =
        static_cast<std::uint32_t>(offset["lsn_events_processed"].integer().value_or(1));
    return {.transaction = transaction,
            .last = last,
            .count_at_last = is_chunk && count > 0 ? count - 1 : count};
}

// After the way back, Debezium's first transaction commits after the position that it was given,
// but its rows may be older.
bool is_next_transaction(const offset_json& offset, const position& own) {
    const auto delivered = delivered_by_debezium(offset);
    if (!is_within_transaction(offset) || delivered.transaction == 0) return false;
    return delivered.transaction == own.delivered.transaction ||
           commit_time_of(offset) > own.committed_us;
}

bool has_same_history(const position& own, const server_facts& server) {
    const auto may_be_same = [](auto one, auto other) {
        return one == 0 || other == 0 || one == other;
    };
    return may_be_same(own.system_id, server.system_id) &&
           may_be_same(own.timeline, server.timeline);
}

// Where the source continues for an offset that Debezium wrote while streaming. Nothing if that
// would repeat changes, or if the two positions cannot be compared.
std::optional<lsn> position_after(const offset_json& offset, const position& own,
                                  const slot_facts& slot, const server_facts& server) {
    const auto given = delivered_by_debezium(offset);
    const auto& known = own.delivered;
    if (given.transaction != 0 && given.transaction == known.transaction &&
        std::tie(given.last, given.count_at_last) < std::tie(known.last, known.count_at_last))
        return std::nullopt;
    const auto at = resume_lsn(offset);
    const auto pending = offset_json::parse(known.offset).value_or(offset_json());
    if (at == own.at && given.transaction != known.transaction &&
        commit_time_of(offset) < commit_time_of(pending))
        return std::nullopt;
    if (at >= own.at) return at;
    // The slot keeps the WAL of each transaction that it has yet to send.
    if (at < slot.restart || !is_next_transaction(offset, own)) return std::nullopt;
    return has_same_history(own, server) ? std::optional(own.at) : std::nullopt;
}

// The claim lets the next task replace the slot for its snapshot. The memory of column rules stays,
// so that a renamed column remains hidden and hashed keys remain the same.
void reset_position(const sdk::offsets_request& request, const stored_position& stored,
                    bool replaces_rows) {
    for (const auto& each : request.stored()) {
        const auto partition = sdk::view(each.partition);
        // Without its offset, the signal topic's old signals would be performed again.
        const bool stays = partition == columns_partition || partition == signal_topic_partition;
        request.put(partition, stays ? sdk::view(each.offset) : "");
    }
    using enum earlier_events::snapshot;
    auto earlier = stored.earlier;
    if (stored.log && earlier.next == none) earlier.next = follows;
    if (replaces_rows) earlier = {.next = replaces, .flaw = {}};
    earlier.has_own_defaults =
        stored.log ? !stored.log->has_debezium_defaults : stored.earlier.has_own_defaults;
    if (earlier.next != none) request.put(earlier_partition, offset_of(earlier));
    auto claim = stored.claim;
    if (!claim && stored.log)
        claim = {.slot = stored.log->slot, .system_id = stored.log->system_id};
    if (!claim || claim->slot.empty()) return;
    claim->stored = {};
    request.put(claim_partition, offset_of(*claim));
}

// Sets the position to the offset if the slot can stream from there, and binds it to this server.
sdk::outcome bind_to_slot(const source_settings& settings, const offset_json& offset,
                          const std::optional<position>& own, position& wanted) {
    const auto failed = [](const database_error& error) {
        return sdk::retry("Cannot compare the offset with the replication slot: " + error.text);
    };
    const auto session = sql_session::open(server_of(settings, {}));
    if (!session) return failed(session.error());
    const auto slot = read_slot(**session, settings.slot.name);
    if (!slot) return failed(slot.error());
    const auto server = read_server_facts(**session);
    if (!server) return failed(server.error());
    const auto text = [](lsn at) { return std::to_string(at.bytes) + " (" + to_text(at) + ")"; };
    const auto name = "The replication slot " + settings.slot.name;
    const std::string remedy =
        ". The position is unchanged; to read the tables again, delete the offsets";
    if (!*slot || (*slot)->wal_status == "lost")
        return sdk::fatal(name + " is missing or lost" + remedy);
    const auto at = own && is_streamed(offset) ? position_after(offset, *own, **slot, *server)
                                               : resume_lsn(offset);
    if (!at)
        return sdk::fatal(
            "The offset lies before this source's position, lsn " + text(own->at) +
            ", which is unchanged. If Debezium has run since, resume it until it has written a "
            "later transaction. If the server was replaced or restored, delete the offsets");
    wanted.at = *at;
    if (wanted.at < (*slot)->confirmed_flush) {
        return sdk::fatal(name + " has no changes before lsn " + text((*slot)->confirmed_flush) +
                          remedy);
    }
    if (wanted.at > server->now)
        return sdk::fatal("The server's WAL ends at lsn " + text(server->now));
    if (wanted.slot != settings.slot.name) wanted.slot_begin = {};
    wanted.slot = settings.slot.name;
    if (server->system_id != 0) wanted.system_id = server->system_id;
    wanted.database = server->database_id;
    wanted.timeline = server->timeline;
    return sdk::ok();
}

// Connect lists these beside Debezium's offset if it shares its topic of offsets with Weir.
bool is_hidden_partition(std::string_view partition) {
    const auto named = offset_json::parse(partition).value_or(offset_json());
    return named["source"].is_string() || named["weir"].is_string();
}

sdk::outcome check_snapshots(const source_settings& settings, const offset_json& offset,
                             const std::optional<position>& own) {
    if (is_within_snapshot(offset) && (!own || own->snapshot != snapshot_state::running))
        return sdk::fatal(
            "The offset belongs to an unfinished snapshot, which this source cannot continue; "
            "delete the offsets to take a snapshot");
    // Any change may then trigger a chunk, which Debezium writes before or after that change.
    if (settings.was_read_only && is_within_incremental_snapshot(offset))
        return sdk::fatal(
            "With read.only, an offset within an incremental snapshot may not say whether its "
            "change was written. Use an offset of a change after the snapshot");
    // A first start only warns, because the user may have no offset to edit.
    if (own && is_within_signalled_snapshot(offset))
        return sdk::fatal(
            "Debezium has not finished a snapshot that a signal started. In the offset, remove "
            "incremental_snapshot_* and set snapshot_completed to true. Then send the signal "
            "again");
    return sdk::ok();
}

sdk::outcome move_position(const sdk::host& host, const sdk::offsets_request& request,
                           const source_settings& settings, const stored_position& stored,
                           std::string_view offset) {
    const auto given = offset_json::parse(offset).value_or(offset_json());
    if (!given_lsn(given["lsn"]).is_set())
        return sdk::fatal(
            R"(An offset must be null, or have an "lsn" such as 23803720 or "0/16B3748")");
    // After the way back, an idle Debezium returns the offset that it was given.
    if (is_streamed(given) && stored.log && given.dump() == shown_offset(*stored.log))
        return sdk::ok();
    position wanted;
    wanted.snapshot = snapshot_state::complete;
    wanted.distinct_keys = settings.distinct_keys.value_or(true);
    wanted.has_debezium_defaults = !stored.earlier.has_own_defaults;
    if (stored.log) wanted = *stored.log;
    wanted.delivered = delivered_by_debezium(given);
    wanted.delivered.offset = given.dump();
    if (auto usable = check_snapshots(settings, given, stored.log); !usable.is_ok()) return usable;
    if (auto bound = bind_to_slot(settings, given, stored.log, wanted); !bound.is_ok())
        return bound;
    if (is_within_signalled_snapshot(given))
        host.warn("Debezium has not finished a snapshot that a signal started; send it again");
    if (!stored.log || wanted.at != stored.log->at) {
        wanted.transaction = 0;
        wanted.committed_us = is_streamed(given) ? commit_time_of(given) : 0;
    }
    request.put(log_partition, offset_of(wanted));
    if (!stored.log) {
        auto earlier = stored.earlier;
        earlier.reports_unrepaired = true;
        request.put(earlier_partition, offset_of(earlier));
    }
    if (stored.claim) request.put(claim_partition, {});
    return sdk::ok();
}

}  // namespace

sdk::outcome postgres_source::serve_offsets(const sdk::host& host, const sdk::settings& given,
                                            const sdk::offsets_request& request) {
    const auto settings = read_settings(given, [](std::string_view, const std::string&) {});
    const auto partition = offset_json::object({{"server", settings.events.prefix}}).dump();
    std::optional<std::string_view> offset;
    for (const auto& each : request.wanted()) {
        if (sdk::view(each.partition) == partition && !offset) offset = sdk::view(each.offset);
    }
    for (const auto& each : request.wanted()) {
        const auto named = sdk::view(each.partition);
        if (named != partition && !(offset && !offset->empty() && is_hidden_partition(named)))
            return sdk::fatal("The only partition of this source is " + partition);
    }
    const bool is_shown = request.action() == WEIR_OFFSETS_SHOW;
    const bool resets = !is_shown && (!offset || offset->empty());
    stored_position stored;
    for (const auto& each : request.stored()) {
        const auto taken = take_position(sdk::view(each.partition), sdk::view(each.offset), stored);
        if (!taken && !resets) return sdk::fatal(taken.error());
    }
    if (resets) {
        reset_position(request, stored, given.has(sdk::reset_setting));
    } else if (!is_shown) {
        return move_position(host, request, settings, stored, *offset);
    } else if (stored.log) {
        request.put(partition, shown_offset(*stored.log));
    }
    return sdk::ok();
}

}  // namespace weir::connectors::postgres
