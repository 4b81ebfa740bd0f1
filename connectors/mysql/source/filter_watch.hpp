// filter_watch: which databases a binlog_do_db with several names is known to log. Pure.
//
// One option with commas logs none of its names, but the server shows it like several options.
// Only a change in the stream tells the two apart, and only until the server's next start.
#pragma once

#include <set>

#include "connectors/mysql/server/server_facts.hpp"
#include "connectors/mysql/tables/table_book.hpp"

namespace weir::connectors::mysql {

struct filter_watch {
    std::string filter = {};  // empty if it has no comma
    std::string server = {};
    std::int64_t started = 0;           // see read_start_time()
    binlog_place from = {};             // earlier changes may precede that start
    std::set<std::string> logged = {};  // the databases that have had a change since

    static filter_watch begin(const server_facts& facts, std::int64_t started);
    bool is_same_start(const filter_watch& later) const;
    void note_change(const std::string& database, binlog_place at);
    // The databases of captured tables that the binlog may lack, and with `adds_parents` those from
    // which they get cascades.
    std::string doubtful_databases(const table_book& tables, bool adds_parents) const;
};

// Empty if `filter`, the value of binlog_do_db, cannot hide a database that it lists.
std::string filter_warning(const std::string& filter);

}  // namespace weir::connectors::mysql
