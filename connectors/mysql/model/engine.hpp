// engine: what a storage engine may do to rows without the binlog. Names are in lower case. Pure.
#pragma once

#include <string_view>

namespace weir::connectors::mysql {

// A restart of the server empties such a table.
inline bool is_memory_engine(std::string_view engine) {
    return engine == "memory" || engine == "heap";
}

// Such a table has exactly the logged rows, unless the server has crashed.
inline bool is_reliable_until_crash(std::string_view engine) {
    return engine == "myisam" || engine == "aria";
}

// After a crash, such a table can have changes that the binlog lacks, or lack logged ones.
inline bool is_crash_prone_engine(std::string_view engine) {
    return is_reliable_until_crash(engine) || engine == "archive";
}

// These engines show rows that are stored elsewhere. CSV also rounds the values that it stores.
inline bool is_foreign_engine(std::string_view engine) {
    return engine == "federated" || engine == "connect" || engine == "spider" ||
           engine == "sphinx" || engine == "oqgraph" || engine == "csv";
}

}  // namespace weir::connectors::mysql
