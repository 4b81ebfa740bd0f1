#include "connectors/mysql/source/lock_watch.hpp"

namespace weir::connectors::mysql {

result<> lock_watch::check(const transaction& committed) {
    if (!task_.settings.reports_locked_writes) return {};
    for (const auto& name : committed.doubts.suspected) {
        const auto text = "the binlog may have wrong changes of table " + name.text() +
                          ", as after a commit that follows an error under LOCK TABLES; `weir "
                          "verify` shows whether it does. Some harmless statements look the same; "
                          "if your sessions never commit after such an error, set "
                          "on_locked_write = \"ignore\"";
        if (task_.stored.doubt.contains(text)) continue;
        const auto is_possible = may_have_locked(committed);
        if (!is_possible) return pass(is_possible);
        if (*is_possible) task_.note_doubt(text);
    }
    return {};
}

result<bool> lock_watch::may_have_locked(const transaction& committed) {
    auto& server = *task_.server;
    if (!task_.facts.is_origin_of(committed.server_id)) return true;
    if (!started_s_) {
        const auto started = read_start_time(server);
        if (!started) return pass(started);
        started_s_ = *started;
    }
    if (committed.committed_us / 1'000'000 < *started_s_) return true;
    if (committed.end <= unlocked_until_) return false;
    const auto end = read_binlog_end(server);
    const auto count = end ? server.query("SHOW GLOBAL STATUS LIKE 'Com_lock_tables'") : pass(end);
    if (!count) return pass(count);
    if (count->empty() || count->front()[1] != "0") return true;
    unlocked_until_ = *end;
    return false;
}

}  // namespace weir::connectors::mysql
