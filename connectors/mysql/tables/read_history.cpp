#include "connectors/mysql/tables/read_history.hpp"

namespace weir::connectors::mysql {

void read_history::end(const table_name& name, const pending_read& read, std::string error) {
    constexpr std::size_t ended_reads_max = 1000;
    auto& progress = tables[name];
    const bool is_whole = read.kind != read_kind::definition && read.condition.empty();
    const bool is_unfinished =
        is_whole ? !error.empty() || read.was_paused : progress.is_unfinished;
    if (ended.size() == ended_reads_max) ended.erase(ended.begin());
    if (read.is_listed())
        ended.push_back({name.database, name.table, read.condition,
                         error.empty() ? "done" : "failed", progress.rows, std::move(error)});
    progress = {
        .ended_rows = read.kind == read_kind::definition ? progress.ended_rows : progress.rows,
        .reread_us = progress.reread_us,
        .is_unfinished = is_unfinished};
    ++version;
}

}  // namespace weir::connectors::mysql
