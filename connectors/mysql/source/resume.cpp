#include "connectors/mysql/source/resume.hpp"

#include <algorithm>

namespace weir::connectors::mysql {
namespace {

// MariaDB's sequence numbers alone would also fit a server with another history.
bool has_delivered(const server_facts& server, const gtid_set& delivered) {
    if (!server.is_mariadb) return server.end.gtids.contains(delivered);
    return server.history.contains(gtid_history(delivered.text()));
}

// A writable member of a group may have a backlog too.
bool may_apply(const server_facts& server, const gtid_set& delivered) {
    auto expected = server.replica.received;
    expected.add(server.end.gtids);
    return server.replica.is_applying || (!server.is_mariadb && expected.contains(delivered));
}

// With semi-synchronous replication, MySQL sends a transaction before it commits it.
bool is_committing(const position& stored, const server_facts& server) {
    const auto* file = stored_file(stored, server);
    return !server.is_mariadb && file != nullptr && file->time == stored.reached->file_time &&
           file->size >= stored.reached->offset;
}

std::string_view file_stem(std::string_view name) {
    return name.substr(0, name.rfind('.'));
}

// After RESET MASTER or a restore, the server has other transactions under the same GTIDs.
bool is_replaced(const position& stored, const server_facts& server) {
    const auto& known = *stored.reached;
    if (const auto* file = stored_file(stored, server))
        return file->time != 0 && file->time != known.file_time;
    // A position has no file while it skips the delivered transactions after a failover.
    if (stored.server != server.identity() || known.file.empty()) return false;
    if (server.files.empty() || server.has_file(known.file)) return false;
    const auto& newest = server.files.back().name;
    // Unrelated MariaDB servers often have the same server_id.
    const bool is_renamed = file_stem(newest) != file_stem(known.file);
    if (is_renamed && server.is_mariadb) return true;
    if (stored.by_gtid && server.before_files && (is_renamed || is_file_purged(stored, server)))
        return !server.before_files->contains(known.gtids);
    return !is_renamed && file_number(newest) < file_number(known.file);
}

}  // namespace

const binlog_file* stored_file(const position& stored, const server_facts& server) {
    if (!stored.reached || stored.reached->file_time == 0 || stored.server != server.identity())
        return nullptr;
    const auto found = std::ranges::find(server.files, stored.reached->file, &binlog_file::name);
    return found == server.files.end() ? nullptr : &*found;
}

bool is_file_purged(const position& stored, const server_facts& server) {
    return stored.reached && stored.server == server.identity() && !server.files.empty() &&
           stored.reached->place().file < file_number(server.files.front().name);
}

bool has_unlogged_changes(const position& stored, const server_facts& server) {
    if (!stored.unlogged_server.empty() && stored.unlogged_server == server.identity()) return true;
    if (stored.server == server.identity() && stored.unlogged)
        return *stored.unlogged != server.replica.progress;
    // An offset from outside has no history. MySQL lists such transactions in gtid_purged.
    if (!server.is_mariadb || stored.server.empty() || !server.unlogged_progress()) return false;
    auto known = stored.history;
    known.add(server.history);
    return !known.contains(gtid_history(server.replica.progress));
}

void note_durability(position& stored, const server_facts& server) {
    stored.has_flushed_lazily |= server.flushes_lazily();
    stored.has_unsynced_binlog |= server.may_lose_logged_commits();
}

void move_to_server(position& stored, const server_facts& server) {
    stored.server = server.identity();
    stored.unlogged = server.unlogged_progress();
    stored.unlogged_server.clear();
    stored.has_node_gtids = server.has_node_gtids();
    stored.takeover.reset();
}

void skip_to(position& stored, binlog_point next, const server_facts& server) {
    move_to_server(stored, server);
    stored.reached = std::move(next);
    stored.resume.reset();
    stored.taken_at.reset();
    stored.by_gtid = server.has_gtids();
    stored.history = history_of(server);
    forget_transactions(stored);
}

void forget_transactions(position& stored) {
    stored.unlogged_server.clear();
    stored.is_arriving = false;
    stored.handovers.clear();
    stored.last_server_id.reset();
    stored.last_commit.reset();
}

// A replica that began with a backup has not logged the transactions in it.
gtid_history history_of(const server_facts& server) {
    auto out = server.history;
    if (server.is_mariadb) out.add(gtid_history(server.replica.progress));
    return out;
}

host_preference prefer_stored_server(const position& stored) {
    return [&stored](const server_facts& later, const server_facts& first) {
        using enum resume_verdict::kind;
        return stored.reached && later.identity() == stored.server &&
               first.identity() != stored.server && judge_resume(stored, first).is == diverged;
    };
}

resume_verdict judge_resume(const position& stored, const server_facts& server) {
    using enum resume_verdict::kind;
    const auto& reached = *stored.reached;
    const auto& start = stored.resume ? *stored.resume : reached;
    const bool is_same_server = stored.server == server.identity();
    const bool may_be_same = is_same_server || stored.server.empty();
    const auto file = std::ranges::find(server.files, reached.file, &binlog_file::name);
    const bool has_file = file != server.files.end();
    if (has_unlogged_changes(stored, server))
        return {diverged,
                "the server has been a replica while log_slave_updates was OFF, so its binlog "
                "lacks the transactions that it has applied"};
    if (!stored.by_gtid || reached.gtids.empty()) {
        if (!may_be_same)
            return {diverged, "this is the server " + server.identity() +
                                  ", but the position has no GTIDs and belongs to " +
                                  stored.server};
    } else if (!may_be_same &&
               (server.has_node_gtids() || (stored.has_node_gtids && server.is_galera()))) {
        return {
            diverged,
            "this is another Galera node, and wsrep_gtid_mode is OFF on one of the two, so they "
            "have different GTIDs"};
    } else if (!server.has_gtids()) {
        return {diverged, "the position has GTIDs, but gtid_mode is not ON"};
    } else if (!has_delivered(server, reached.gtids)) {
        if (is_committing(stored, server))
            return {waits, "the server has logged transactions that it has not committed yet"};
        // MySQL itself would ignore the GTIDs of a server that it does not know.
        return {may_apply(server, reached.gtids) ? waits : diverged,
                "the server lacks transactions that the source has delivered; the position is \"" +
                    reached.gtids.text() + "\""};
    }
    if ((stored.by_gtid ? is_same_server : may_be_same) && has_file && file->size < reached.offset)
        return {diverged, "the server's " + file->name + " ends before the position " +
                              reached.text() + ", so it has lost transactions or was reset"};
    if (is_replaced(stored, server))
        return {diverged, "the server lacks the " + reached.file +
                              " that the source has read; the binlog was reset or restored, or "
                              "this is another server"};
    const std::string cause =
        stored.resume ? ", because an XA transaction was prepared there (see XA RECOVER)" : "";
    if (stored.by_gtid) {
        if (start.gtids.contains(server.purged)) return {};
        return {purged, "the server has purged binlogs that the source has not read: \"" +
                            server.purged.text() + "\" is gone, and the position is \"" +
                            start.gtids.text() + "\"" + cause};
    }
    if (server.has_file(start.file)) return {};
    if (start.place() > server.end.place())
        return {diverged, "the server's binlog ends before the position " + start.text()};
    return {purged, "the server has purged " + start.file +
                        ", which the source has not read to its end" + cause};
}

}  // namespace weir::connectors::mysql
