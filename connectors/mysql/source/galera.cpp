#include "connectors/mysql/source/galera.hpp"

namespace weir::connectors::mysql {
namespace {

bool is_on_new_node(const task_state& task) {
    const auto& former = task.stored.server;
    return task.facts.is_galera() && !former.empty() && former != task.facts.identity();
}

// Empty if the binlog lacks the transaction.
result<std::optional<std::int64_t>> read_commit_time(session& server,
                                                     const cluster_commit& wanted) {
    if (auto asked = request_binlog(server, {.from = {wanted.before}, .waits = false}); !asked)
        return pass(asked);
    std::optional<std::int64_t> begun;
    while (true) {
        const auto bytes = server.next_event();
        // A node that has joined by a state transfer lacks the earlier binlog.
        if (!bytes && bytes.error().code == server_code::binlog_unreadable) return std::nullopt;
        if (!bytes) return pass(bytes);
        const auto next = read_event(*bytes);
        if (!next || (begun && begins_transaction(next->type))) return begun;
        if (begun && next->type == event_type::table_map) return next->time;
        const auto first = begins_transaction(next->type) ? read_gtid(*next) : std::nullopt;
        if (first && first->id.domain == wanted.domain) begun = next->time;
    }
}

}  // namespace

result<> await_cluster(task_state& task) {
    if (!is_on_new_node(task)) return {};
    auto& server = *task.server;
    if (auto done = await_galera_commits(server); !done) return done;
    auto facts = read_server_facts(server);
    if (!facts) return pass(facts);
    task.facts = std::move(*facts);
    return {};
}

result<> check_cluster_history(const task_state& task) {
    const auto& last = task.stored.last_commit;
    if (!is_on_new_node(task) || !last || last->before == task.stored.reached->gtids) return {};
    const auto server = task.open_session();
    const auto time = server ? read_commit_time(**server, *last) : pass(server);
    if (!time) return pass(time);
    if (time->value_or(last->time_s) == last->time_s) return {};
    return fail(
        "this Galera node has other transactions than the source has delivered under the same "
        "GTIDs, as after the bootstrap of an outdated node",
        error_kind::gap);
}

void note_cluster_commit(position& stored, const assembler& stream) {
    const auto& committed = *stream.committed();
    if (committed.first_map_s == 0 && committed.ddl.empty()) return;
    const auto time_s =
        committed.first_map_s != 0 ? committed.first_map_s : committed.committed_us / 1'000'000;
    stored.last_commit = {stream.reached().gtids, committed.id.domain, time_s};
}

}  // namespace weir::connectors::mysql
