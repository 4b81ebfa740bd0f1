// late_changes: finds the transactions that the stream will deliver too late after a failover or
// at an offset from outside, such as those that were written directly on the replica.
//
// The source may read a successor's transactions through the former primary before it moves. The
// position then no longer shows what the successor had before them, so it also keeps handovers.
#pragma once

#include "connectors/mysql/binlog/assembler.hpp"
#include "connectors/mysql/source/task_state.hpp"

namespace weir::connectors::mysql {

// Reports each captured table for which the new server's binlog has an undelivered change before a
// delivered one, and all tables if either is DDL. The scan uses `log`, so call it before the stream
// opens. Blocks.
result<> report_late_changes(task_state& task, cdc::transaction_log& log);
// Reports a transaction that MariaDB has skipped although it was never delivered.
void report_missed(task_state& task, assembler& stream);
// Call it before the stream's committed transaction is delivered.
void note_handover(task_state& task, const assembler& stream);

}  // namespace weir::connectors::mysql
