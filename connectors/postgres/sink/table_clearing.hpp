// table_clearing: decides whether a truncate event or a first load deletes the rows that a table
// has. Blocks; belongs to the task's thread.
#pragma once

#include "connectors/postgres/sink/table_set.hpp"

namespace weir::connectors::postgres {

class table_clearing {
  public:
    table_clearing(target_database& database, table_set& tables, const sink_options& options,
                   sdk::host host)
        : database_(database), tables_(tables), options_(options), host_(host) {}

    // Before a row of a load that has no condition, or a change that precedes the first load.
    database_result<void> begin_load(table_feed& feed);
    database_result<void> truncate(table_feed& feed, const weir_record& record);

  private:
    target_database& database_;
    table_set& tables_;
    const sink_options& options_;
    sdk::host host_;
};

}  // namespace weir::connectors::postgres
