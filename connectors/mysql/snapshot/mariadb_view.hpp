// mariadb_view: opens a read view on MariaDB, and finds its low mark (README.md). Belongs to the
// reader's thread.
#pragma once

#include "connectors/mysql/server/session.hpp"
#include "connectors/mysql/snapshot/window.hpp"

namespace weir::connectors::mysql {

// Follows the place up to which the binlog's transactions are visible. Pure.
class visible_place {
  public:
    // The reader must query `logged` before the counters.
    struct observation {
        binlog_place logged;          // the end of the binlog
        std::uint64_t groups = 0;     // Binlog_group_commits
        bool awaits_replica = false;  // a semi-synchronous commit is waiting
        std::int64_t now_ms = 0;
    };
    static constexpr std::int64_t quiet_ms = 50;

    binlog_place step(const observation& next);

  private:
    binlog_place visible_ = {};
    std::optional<observation> pending_;
};

// With `wants_view_place`, sets the mark's `view_place` if three queries return the same place.
result<low_mark> open_mariadb_view(session& server, visible_place& visible, bool wants_view_place);

}  // namespace weir::connectors::mysql
