// late_changes: finds the transactions that the stream will deliver too late after a failover or
// at an offset from outside, such as those that were written directly on the replica. Blocks.
#pragma once

#include "connectors/mysql/binlog/assembler.hpp"
#include "connectors/mysql/source/task_state.hpp"

namespace weir::connectors::mysql {

// Reports each captured table for which the new server's binlog has an undelivered change before a
// delivered one, and all tables if either is DDL. The scan uses `log`, so call it before the stream
// opens.
result<> report_late_changes(task_state& task, cdc::transaction_log& log);

}  // namespace weir::connectors::mysql
