// lock_watch: reports the suspected tables of a transaction, unless the server has run no
// LOCK TABLES (binlog/README.md). Blocks; lasts as long as one connection to the server.
#pragma once

#include "connectors/mysql/source/task_state.hpp"

namespace weir::connectors::mysql {

class lock_watch {
  public:
    explicit lock_watch(task_state& task) : task_(task) {}

    result<> check(const transaction& committed);

  private:
    result<bool> may_have_locked(const transaction& committed);

    task_state& task_;
    std::optional<std::int64_t> started_s_;  // the server
    binlog_place unlocked_until_;            // it has run no LOCK TABLES from its start up to here
};

}  // namespace weir::connectors::mysql
