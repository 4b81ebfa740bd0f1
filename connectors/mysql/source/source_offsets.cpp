// Shows and changes the position in Debezium's form: {"server": PREFIX} with the members file, pos,
// gtids, event and row. The stored partitions stay hidden, because they hold keys and a salt.

#include <algorithm>

#include "base/json/value.hpp"
#include "connect/sdk/host_settings.hpp"
#include "connectors/mysql/server/binlog_feed.hpp"
#include "connectors/mysql/source/resume.hpp"
#include "connectors/mysql/source/source.hpp"

namespace weir::connectors::mysql {
namespace {

using tree = base::json::value;

std::uint64_t count_of(const tree& value) {
    return static_cast<std::uint64_t>(std::max<std::int64_t>(value.integer().value_or(0), 0));
}

std::string shown_offset(const stored_positions& stored) {
    const auto& at = *stored.stream.reached;
    auto out = tree::object({{"file", at.file}, {"pos", at.offset}});
    if (stored.stream.by_gtid) out.set("gtids", at.gtids.text());
    if (const auto& taken = stored.stream.takeover) {
        out.set("row", taken->rows);
        out.set("event", taken->events);
        if (!taken->id.empty()) out.set("transaction_id", taken->id);
    }
    if (stored.stream.resume)
        out.set("warning", "an XA transaction is prepared; Debezium would lose it at this offset");
    const auto is_in_snapshot = [](const table_state& table) {
        return !table.reads.empty() && table.reads.front().kind == read_kind::initial;
    };
    if (std::ranges::any_of(stored.tables, is_in_snapshot)) {
        out.set("snapshot", "INITIAL");
        out.set("snapshot_completed", false);
    }
    return out.dump();
}

// The tables stay, so that the next snapshot knows which topics have rows, and which columns were
// hidden under other names. The signal topic's offset stays, or its signals would act again.
void reset_position(const sdk::offsets_request& request, const result<stored_positions>& stored,
                    bool replaces_rows) {
    for (const auto& each : request.stored()) {
        const bool stays = stored || sdk::view(each.partition).contains("signal-topic");
        if (sdk::view(each.partition) != stream_partition || !stored)
            request.put(sdk::view(each.partition), stays ? sdk::view(each.offset) : "");
    }
    if (!stored || request.stored().empty()) return;
    request.put(stream_partition, offset_of(after_reset(stored->stream, replaces_rows)));
}

// The offset of a snapshot has the id 0, and that of a replica has the id of its primary.
bool is_foreign(std::uint64_t origin, const server_facts& server) {
    const bool may_replicate =
        server.replica.is_replica || server.replica.is_hidden || server.is_galera();
    return origin != 0 && origin != server.server_id && !may_replicate;
}

// Without transaction metadata, Debezium keeps the id of some earlier transaction.
std::string_view open_transaction_id(const tree& offset, const gtid_set& delivered) {
    const auto id = offset["transaction_id"].string();
    const auto parsed = gtid_set::parse(id);
    return parsed && !delivered.contains(*parsed) ? id : "";
}

sdk::outcome move_position(const sdk::host& host, const source_settings& settings,
                           const tree& offset, position& stored) {
    const bool is_complete =
        offset["snapshot_completed"].is_true() || offset["last_snapshot_record"].is_true();
    if (!is_complete &&
        (offset["snapshot"].is_true() || offset["snapshot"].string() == "INITIAL") &&
        !stored.has_surveyed)
        return sdk::fatal(
            "The offset belongs to an unfinished snapshot, which this source cannot continue; "
            "delete the offsets to take a snapshot");
    if (!offset["incremental_snapshot_collections"].is_null() ||
        (!is_complete && offset["snapshot"].string() == "BLOCKING"))
        host.warn("Debezium has not finished a snapshot that a signal started; send it again");
    const auto gtids = gtid_set::parse(offset["gtids"].string());
    if (!gtids || offset["file"].string().empty() || offset["pos"].integer().value_or(-1) < 0)
        return sdk::fatal(
            R"(An offset must be null, or have "file", "pos" and perhaps "gtids", as Debezium's)");
    const auto failed = [](const error& why) {
        return sdk::retry("Cannot compare the offset with the binlog: " + why.text);
    };
    const auto server = open_server(settings.login);
    if (!server) return failed(server.error());
    const auto facts = read_server_facts(**server);
    if (!facts) return failed(facts.error());
    if (!facts->can_see_binlog) return failed({"run `weir check --connect`"});
    const auto origin = count_of(offset["server_id"]);
    const bool has_gtids = !gtids->empty() && facts->has_gtids();
    if (!has_gtids && is_foreign(origin, *facts))
        return sdk::fatal("The offset comes from the server with id " + std::to_string(origin) +
                          R"(, and without GTIDs its "file" and "pos" are valid only there. If )"
                          R"(they are those of this server, leave out "server_id")");
    const auto former = stored.reached;
    stored.reached = {*gtids, std::string(offset["file"].string()), count_of(offset["pos"])};
    stored.resume.reset();
    stored.server.clear();
    stored.takeover.reset();
    forget_transactions(stored);
    stored.replaces_rows = false;  // No snapshot follows that would bring the rows back.
    if (count_of(offset["event"]) > 0 || count_of(offset["row"]) > 0)
        stored.takeover = {count_of(offset["event"]), count_of(offset["row"])};
    if (stored.takeover && settings.events.transaction_metadata)
        stored.takeover->id = open_transaction_id(offset, *gtids);
    // Debezium's set is not always whole, but its file and offset are exact on the same server.
    const bool has_file = facts->has_file(stored.reached->file);
    const bool is_same_server =
        origin == facts->server_id || (facts->is_mariadb && stored.takeover);
    stored.by_gtid = has_gtids && !(has_file && is_same_server);
    if (stored.by_gtid && former && former->gtids.text() == gtids->text() &&
        former->place() != stored.reached->place())
        return sdk::fatal(
            R"(The offset has the stored "gtids", which decide where the source continues, so )"
            R"(another "file" or "pos" would have no effect. Change "gtids" too, or leave it out)");
    const auto verdict = judge_resume(stored, *facts);
    if (verdict.is != resume_verdict::kind::continues)
        return sdk::fatal(
            "The source cannot continue at this offset: " + verdict.reason +
            ". The position is unchanged; to read the tables again, delete the offsets");
    if (stored.by_gtid || !has_gtids) return sdk::ok();
    // The offset of a replica has the server_id of its primary.
    const auto differs = contradicts_gtids(**server, *stored.reached);
    if (!differs && differs.error().code != server_code::binlog_unreadable)
        return failed(differs.error());
    if (!differs.value_or(true)) return sdk::ok();
    return sdk::fatal(
        R"(The offset's "file" and "pos" do not fit its "gtids" on this server. If it comes from )"
        R"(this server, leave out "gtids"; otherwise leave out "server_id", "event" and "row")");
}

}  // namespace

sdk::outcome mysql_source::serve_offsets(const sdk::host& host, const sdk::settings& given,
                                         const sdk::offsets_request& request) {
    bool is_valid = true;
    const auto settings =
        read_settings(given, [&](std::string_view, const std::string&) { is_valid = false; });
    const auto partition = tree::object({{"server", settings.events.prefix}}).dump();
    std::string_view offset;
    for (const auto& each : request.wanted()) {
        const auto named = tree::parse(sdk::view(each.partition)).value_or(tree());
        // Connect lists the hidden partitions too if it shares its topic of offsets with Weir.
        if (named.dump() == partition)
            offset = sdk::view(each.offset);
        else if (request.wanted().size() == 1 ||
                 (!named["source"].is_string() && !named["weir"].is_string()))
            return sdk::fatal("The only partition of this source is " + partition);
    }
    auto stored = read_positions(request.stored());
    if (request.action() != WEIR_OFFSETS_SHOW && offset.empty()) {
        reset_position(request, stored, given.has(sdk::reset_setting));
        return sdk::ok();
    }
    if (!stored) return sdk::fatal(stored.error().text);
    if (request.action() == WEIR_OFFSETS_SHOW) {
        if (stored->stream.reached) request.put(partition, shown_offset(*stored));
        return sdk::ok();
    }
    if (!is_valid) return sdk::fatal("The source's options are invalid");
    auto moved =
        move_position(host, settings, tree::parse(offset).value_or(tree()), stored->stream);
    if (moved.is_ok()) request.put(stream_partition, offset_of(stored->stream));
    return moved;
}

}  // namespace weir::connectors::mysql
