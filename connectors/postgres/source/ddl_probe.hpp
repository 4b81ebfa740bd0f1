// ddl_probe: notices DDL before the next cut. A transaction may rewrite one table without events
// and change another one, and its cut must list the first as loading. Blocks.
#pragma once

#include "connectors/postgres/database/definition_stamp.hpp"
#include "connectors/postgres/source/commit_wait.hpp"

namespace weir::connectors::postgres {

class ddl_probe {
  public:
    // Whether the catalog differs from the stamp, after the stream has delivered `transaction`.
    // True if that cannot be found out.
    bool finds_change(sql_session& on, const definition_stamp& surveyed, std::uint32_t transaction);

  private:
    using clock = std::chrono::steady_clock;

    commit_wait commit_;
    clock::time_point probed_at_;
    std::uint32_t oldest_open_ = 0;  // the last probe has seen all transactions before this one
    std::optional<std::chrono::microseconds> server_time_;  // the shortest for the current stamp
};

}  // namespace weir::connectors::postgres
