#include "connectors/mysql/source/lock_watch.hpp"

#include <algorithm>

namespace weir::connectors::mysql {

result<> lock_watch::check(const transaction& committed) {
    auto& reported = task_.stored.repeated_maps;
    for (const auto& name : committed.doubts.repeated) {
        if (committed.doubts.unended.contains(name) || std::ranges::count(reported, name) > 0)
            continue;
        const auto is_possible = may_have_locked(committed);
        if (!is_possible) return pass(is_possible);
        if (!*is_possible) return {};
        reported.push_back(name);
        task_.note_doubt("the binlog may lack changes of table " + name.text() +
                         ", which MySQL loses if a transaction continues after an error under "
                         "LOCK TABLES; `weir verify` shows whether it does. The source reports "
                         "this only once, because a statement that opens the table twice for "
                         "writing looks the same");
    }
    return {};
}

result<bool> lock_watch::may_have_locked(const transaction& committed) {
    auto& server = *task_.server;
    if (std::to_string(committed.server_id) != task_.facts.variable("server_id")) return true;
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
