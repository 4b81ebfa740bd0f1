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

// A query does not wait for an insert into such a table, and sees its rows only once the writer has
// unlocked the table. That is after the insert is logged.
inline bool has_concurrent_inserts(std::string_view engine) {
    return engine == "myisam" || engine == "aria";
}

// After a crash, such a table can have changes that the binlog lacks, or lack logged ones.
inline bool is_crash_prone_engine(std::string_view engine) {
    return is_reliable_until_crash(engine) || engine == "archive";
}

// Other engines may show rows that are stored elsewhere, let rows expire, or log nothing. CSV also
// rounds the values that it stores.
inline bool is_supported_engine(std::string_view engine) {
    return engine == "innodb" || engine == "blackhole" || is_memory_engine(engine) ||
           is_crash_prone_engine(engine);
}

}  // namespace weir::connectors::mysql
