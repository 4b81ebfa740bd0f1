// commit_wait: the stream has a commit before other sessions see it. Waits until they do, so that
// the catalog is not behind the rows. Blocks.
#pragma once

#include <chrono>

#include "connectors/postgres/database/session.hpp"

namespace weir::connectors::postgres {

class commit_wait {
  public:
    // Returns `expression`, in the column `result`, as the first snapshot that sees the transaction
    // has it. It may use `parameter` as $2. Gives up waiting if that takes too long. The row also
    // has `oldest_open`, the snapshot's xmin, and `took_us`, the server's time for the query.
    database_result<named_row> query(sql_session& on, std::uint32_t transaction,
                                     std::string_view expression = "$2::text",
                                     const std::string& parameter = "");

  private:
    std::chrono::steady_clock::time_point waits_from_;
    int vain_waits_ = 0;  // in a row
};

}  // namespace weir::connectors::postgres
