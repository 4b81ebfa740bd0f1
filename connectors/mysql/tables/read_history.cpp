#include "connectors/mysql/tables/read_history.hpp"

namespace weir::connectors::mysql {

void read_history::end(table_state& table, const pending_read& read, std::string error) {
    constexpr std::size_t ended_reads_max = 1000;
    const auto& name = table.name;
    auto& progress = tables[name];
    if (read.kind != read_kind::definition && read.condition.empty())
        table.topic.is_unfinished = !error.empty() || read.was_paused;
    if (ended.size() == ended_reads_max) ended.erase(ended.begin());
    if (read.is_listed())
        ended.push_back({name.database, name.table, read.condition,
                         error.empty() ? "done" : "failed", progress.rows, std::move(error)});
    progress = {
        .ended_rows = read.kind == read_kind::definition ? progress.ended_rows : progress.rows,
        .reread_us = progress.reread_us};
    ++version;
}

}  // namespace weir::connectors::mysql
