// read_history: the progress and the outcome of the tables' reads since the task started. Pure.
#pragma once

#include "connect/cdc/requests/request.hpp"
#include "connectors/mysql/tables/table_state.hpp"

namespace weir::connectors::mysql {

struct read_history {
    struct table_progress {
        std::uint64_t rows = 0;        // of the current read
        std::uint64_t ended_rows = 0;  // of the last one
        std::string error = {};
        std::int64_t retry_us = 0;   // not before
        std::int64_t reread_us = 0;  // when a read after a truncate event last began or ended
        int restarts = 0;            // since its last chunk
    };
    std::map<table_name, table_progress> tables;
    std::vector<cdc::backfill_entry> ended;
    std::uint64_t version = 0;  // grows when an error or `ended` changes

    void end(table_state& table, const pending_read& read, std::string error);
};

}  // namespace weir::connectors::mysql
