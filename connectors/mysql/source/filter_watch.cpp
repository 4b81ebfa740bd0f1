#include "connectors/mysql/source/filter_watch.hpp"

#include "base/text/lists.hpp"

namespace weir::connectors::mysql {

filter_watch filter_watch::begin(const server_facts& facts, std::int64_t started) {
    if (!facts.included_databases.contains(',')) return {};
    return {facts.included_databases, facts.identity(), started, facts.end.place()};
}

// Each start begins a new file.
bool filter_watch::is_same_start(const filter_watch& later) const {
    return filter == later.filter && server == later.server &&
           (from.file == later.from.file || started == later.started);
}

void filter_watch::note_change(const std::string& database, binlog_place at) {
    if (!filter.empty() && at > from) logged.insert(database);
}

std::string filter_watch::doubtful_databases(const table_book& tables, bool adds_parents) const {
    if (filter.empty()) return {};
    std::set<std::string> needed;
    for (const auto& [name, table] : tables.all()) {
        if (table.is_present) needed.insert(name.database);
        for (const auto& each : table.foreign_keys) {
            if (adds_parents) needed.insert(each.parent.database);
        }
    }
    std::erase_if(needed, [&](const auto& each) { return logged.contains(each); });
    return base::join(needed, ", ");
}

std::string filter_warning(const std::string& filter) {
    if (!filter.contains(',')) return {};
    return "binlog_do_db is " + filter +
           "; if my.cnf has these names in one option, the server logs none of them, so give "
           "each its own line";
}

}  // namespace weir::connectors::mysql
