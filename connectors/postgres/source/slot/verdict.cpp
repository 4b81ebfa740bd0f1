#include "connectors/postgres/source/slot/verdict.hpp"

#include <utility>

#include "base/text/ascii.hpp"
#include "base/text/numbers.hpp"
#include "connectors/postgres/source/slot/statements.hpp"

namespace weir::connectors::postgres {
namespace {

// What is wrong with the slot whatever the position is; empty: nothing.
std::string misfit_of(const slot_facts& slot, const std::string& database) {
    const auto name = "replication slot \"" + slot.name + "\"";
    const std::string otherwise = "; set slot.name to another name, or drop that slot";
    if (!slot.logical) return name + " is a physical slot" + otherwise;
    if (slot.plugin != "pgoutput")
        return name + " uses the plugin " + slot.plugin + ", not pgoutput" + otherwise;
    if (!database.empty() && slot.database != database)
        return name + " belongs to database \"" + slot.database + "\"" + otherwise;
    return {};
}

std::string between(lsn from, lsn to) {
    if (from == to) return "changes after " + to_text(from) + " may be missing";
    return "changes between " + to_text(from) + " and " + to_text(to) + " are missing";
}

// Empty unless the position is of another database of this server.
std::string database_gap(const position& stored, const server_situation& now) {
    const bool is_known = stored.database != 0 && now.database_id != 0;
    if (!is_known || stored.system_id != now.system_id || stored.database == now.database_id)
        return {};
    return "the stored position " + to_text(stored.at) + " belongs to the database with OID " +
           std::to_string(stored.database) + ", not to \"" + now.database + "\"";
}

// Why the server's log is not the one that the position is of; empty: it is.
std::string history_gap(const position& stored, const server_situation& now) {
    const auto at = to_text(stored.at);
    if (stored.system_id != 0 && now.system_id != 0 && stored.system_id != now.system_id)
        return "this is a different server, possibly after pg_upgrade: its system identifier is " +
               std::to_string(now.system_id) + ", but that of the stored position " + at + " is " +
               std::to_string(stored.system_id) + "; the server's WAL is at " + to_text(now.now) +
               (now.slot ? "; the slot exists, and no changes are missing if pg_upgrade migrated "
                           "it (from version 17 on, it migrates slots that were read to the end)"
                         : "; the slot does not exist (pg_upgrade migrates slots only from version "
                           "17 on)");
    if (stored.timeline != 0 && now.timeline != 0 && now.timeline < stored.timeline)
        return "the server is on timeline " + std::to_string(now.timeline) +
               ", which is older than timeline " + std::to_string(stored.timeline) +
               " of the stored position " + at + "; the server's WAL is at " + to_text(now.now);
    if (now.timeline_end && stored.at > *now.timeline_end)
        return "the server was promoted at " + to_text(*now.timeline_end) +
               ", before the stored position " + at + ": the changes captured between " +
               to_text(*now.timeline_end) + " and " + at + " do not exist on this server";
    if (!now.in_recovery && now.now.is_set() && stored.at > now.now)
        return "the server's WAL ends at " + to_text(now.now) + ", before the stored position " +
               at + ": it was restored from a backup";
    return database_gap(stored, now);
}

std::string slot_gap(const source_settings& settings, const position& stored,
                     const server_situation& now) {
    const auto name = "replication slot \"" + settings.slot.name + "\"";
    if (!now.slot) {
        const bool was_promoted = stored.timeline != 0 && now.timeline > stored.timeline;
        if (!stored.slot.empty() && stored.slot != settings.slot.name) {
            return name + " does not exist, and the stored position is that of slot \"" +
                   stored.slot + "\". Unless slot.name is changed back, " +
                   between(stored.at, now.now);
        }
        if (settings.slot.drop_on_delete && !was_promoted) {
            return name +
                   " no longer exists, probably because slot.drop_on_delete dropped it when this "
                   "source was removed: " +
                   between(stored.at, now.now);
        }
        return name + " no longer exists" +
               (was_promoted ? ", probably after a failover to a standby without a copy of it "
                               "(slot.failover keeps a copy on Postgres 17 and newer)"
                             : "") +
               ": " + between(stored.at, now.now);
    }
    const auto& slot = *now.slot;
    if (slot.wal_status == "lost" || !slot.confirmed_flush.is_set()) {
        auto reason = slot.invalidation_reason && !slot.invalidation_reason->empty()
                          ? *slot.invalidation_reason
                          : std::string("the server removed its WAL");
        return name + " is lost (" + reason + "): " + between(stored.at, now.now);
    }
    if (slot.confirmed_flush > stored.at)
        return name +
               " was recreated or advanced by another client, or Weir's data was restored from a "
               "backup; it begins at " +
               to_text(slot.confirmed_flush) + ", after the stored position " + to_text(stored.at) +
               ": " + between(stored.at, slot.confirmed_flush);
    return {};
}

slot_verdict settle_gap(const source_settings& settings, const server_situation& now,
                        std::string gap, bool is_slot_ahead = false) {
    using kind = slot_verdict::kind;
    const bool snapshots = settings.snapshot.mode != snapshot_mode::never;
    if (settings.slot.on_gap == gap_action::resnapshot ||
        settings.snapshot.mode == snapshot_mode::when_needed ||
        (settings.slot.on_gap != gap_action::accept &&
         settings.snapshot.mode == snapshot_mode::always))
        return {.is = snapshots ? kind::replace : kind::restart, .text = std::move(gap)};
    if (settings.slot.on_gap == gap_action::accept) {
        const bool usable = now.slot && now.slot->wal_status != "lost";
        return {.is = kind::restart,
                .from = usable ? now.slot->confirmed_flush : lsn(),
                .text = std::move(gap)};
    }
    // `weir reset` keeps a slot that another consumer may use.
    const auto advice = is_slot_ahead && !settings.slot.is_existing
                            ? ". If another consumer uses the slot, first set another slot.name. "
                              "To read all tables again, run " +
                                  drop_slot_statement(settings.slot.name) +
                                  " if none does, and use `weir reset`,"
                            : ". To read all tables again, " + reset_advice(settings);
    return {.is = kind::refuse,
            .text = std::move(gap) + advice +
                    " or set on_gap = \"resnapshot\"; to continue without the missing changes, "
                    "set on_gap = \"accept\""};
}

// The slot has the changes, but the publication does not: the stream goes on behind them.
slot_verdict settle_publication_gap(const source_settings& settings, const server_situation& now) {
    auto out = settle_gap(settings, now, now.publication_gap);
    if (out.is == slot_verdict::kind::restart) out.from = now.now;
    return out;
}

}  // namespace

slot_verdict judge_slot(const source_settings& settings, const std::optional<position>& stored,
                        const server_situation& now) {
    using kind = slot_verdict::kind;
    if (now.slot) {
        if (auto misfit = misfit_of(*now.slot, now.database); !misfit.empty()) {
            if (stored && stored->slot == now.slot->name && now.slot->logical)
                misfit += ". If dsn names another database on purpose, " + reset_advice(settings);
            return {.is = kind::refuse, .text = std::move(misfit)};
        }
        if (now.slot->active)
            return {.is = kind::wait,
                    .text = "replication slot \"" + settings.slot.name +
                            "\" is in use by process " + std::to_string(now.slot->active_pid) +
                            " on the server"};
    }
    if (!stored) {
        if (!now.slot) return {.is = kind::create};
        if (now.slot->wal_status == "lost" || !now.slot->confirmed_flush.is_set())
            return {.is = kind::replace, .text = "the existing slot is lost and must be replaced"};
        if (!now.publication_gap.empty()) return settle_publication_gap(settings, now);
        return {.is = kind::go_on, .from = now.slot->confirmed_flush};
    }
    auto gap = history_gap(*stored, now);
    if (gap.empty()) gap = slot_gap(settings, *stored, now);
    if (!gap.empty()) {
        const bool is_slot_ahead = now.slot && now.slot->confirmed_flush > stored->at;
        auto settled = settle_gap(settings, now, std::move(gap), is_slot_ahead);
        if (settled.is != kind::refuse || !now.in_recovery || now.slot) return settled;
        return {.is = kind::promote,
                .text =
                    "the server is a standby; waiting for it to be promoted. If no promotion is "
                    "planned, the problem is: " +
                    settled.text};
    }
    if (!now.publication_gap.empty()) return settle_publication_gap(settings, now);
    return {.is = kind::go_on, .from = stored->at};
}

std::string reset_advice(const source_settings& settings) {
    const bool snapshots = settings.snapshot.mode != snapshot_mode::never;
    return std::string(snapshots ? "" : "set snapshot.mode = \"initial\" and ") +
           (settings.snapshot.only.captures_all()
                ? ""
                : "remove snapshot.include.collection.list and ") +
           "run `weir reset " + settings.component + "`";
}

bool is_of_database(const position& stored, const server_facts& server) {
    const auto agree = [](auto one, auto other) { return one == 0 || other == 0 || one == other; };
    return agree(stored.system_id, server.system_id) && agree(stored.database, server.database_id);
}

std::string other_database_flaw(const server_facts& server) {
    return "the finished snapshot is of another database or server than \"" + server.database +
           "\" in dsn";
}

bool records_slot(const stored_position& stored, const std::string& slot, std::uint64_t system_id) {
    const auto names_it = [&](const auto& record) {
        return record && record->slot == slot &&
               (record->system_id == 0 || system_id == 0 || record->system_id == system_id);
    };
    return names_it(stored.log) || names_it(stored.claim);
}

bool reset_drops(const source_settings& settings, const stored_position& stored,
                 const server_facts& server, const slot_facts& slot) {
    if (settings.slot.is_existing || settings.snapshot.mode == snapshot_mode::initial_only)
        return false;
    if (!misfit_of(slot, {}).empty()) return false;
    return slot.database == server.database || records_slot(stored, slot.name, server.system_id);
}

std::string why_not_own(const stored_position& stored, const server_facts& server,
                        const slot_facts& slot) {
    if (!records_slot(stored, slot.name, server.system_id)) return "this source has not used it";
    // A source confirms only what it has stored. With a claim, the slot is newer than the position.
    const bool is_claimed = stored.claim && stored.claim->slot == slot.name;
    if (!is_claimed && slot.confirmed_flush > stored.log->at)
        return "another consumer has read it since";
    return {};
}

std::optional<std::string> standby_problem(const source_settings& settings,
                                           const server_facts& server, const slot_facts* slot) {
    if (!server.in_recovery) return std::nullopt;
    const auto name = "replication slot \"" + settings.slot.name + "\"";
    std::string why;
    if (server.version < 160000) {
        why = "Postgres " + server.version_text +
              " does not support logical decoding on a standby (16 and newer do)";
    } else if (slot != nullptr && slot->synced) {
        why = name + " is a synchronized copy of the primary's slot";
    } else if (slot == nullptr && settings.slot.failover) {
        why = name + " has not been synchronized to it yet";
    } else {
        return std::nullopt;
    }
    return "the server is a standby, and " + why +
           "; retrying until it is promoted. If dsn lists several hosts, add "
           "target_session_attrs=read-write to select the primary";
}

std::vector<server_note> notes_on(const server_facts& server, const slot_facts* slot) {
    std::vector<server_note> out;
    if (server.synchronous_standbys.find('*') != std::string::npos) {
        out.push_back({"", "synchronous_standby_names is \"" + server.synchronous_standbys +
                               "\", and * also matches this source: commits on the server may wait "
                               "until the source has stored them, and block while it is paused. "
                               "List the standbys by name instead of *"});
    }
    if (server.pooled) {
        out.push_back({"dsn",
                       "points to a connection pooler such as PgBouncer; replication and snapshots "
                       "need direct connections, so use the server's own host and port"});
    }
    if (slot != nullptr && slot->two_phase) {
        out.push_back(
            {"slot.name",
             "slot " + slot->name +
                 " was created with two_phase: the source will fail at a PREPARE TRANSACTION that "
                 "changes captured tables. Use a slot without two_phase, or on Postgres 18 run on "
                 "a replication connection: ALTER_REPLICATION_SLOT " +
                 connection::identifier(slot->name) + " (TWO_PHASE false)"});
    }
    return out;
}

std::optional<lsn> timeline_end_in(std::string_view history, std::uint32_t of) {
    while (!history.empty()) {
        const auto size = std::min(history.find('\n'), history.size());
        auto line = history.substr(0, size);
        history.remove_prefix(std::min(size + 1, history.size()));
        if (base::take_number<std::uint32_t>(line) != of) continue;
        line = base::trim(line, base::blanks);
        if (line.empty()) continue;
        return lsn_from(line.substr(0, line.find_first_of(" \t\r")));
    }
    return std::nullopt;
}

}  // namespace weir::connectors::postgres
