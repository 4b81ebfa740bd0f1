// galera: checks a move to another node of a Galera cluster.
//
// The nodes often share a server_id. A node that was bootstrapped without the last transactions
// then gives their GTIDs to others, and only the times tell them apart. All nodes log the same time
// for a table map and for DDL, but not for a commit.
#pragma once

#include "connectors/mysql/binlog/assembler.hpp"
#include "connectors/mysql/source/task_state.hpp"

namespace weir::connectors::mysql {

// Waits until a new node has applied the cluster's transactions, and reads its facts again.
result<> await_cluster(task_state& task);
// Fails with a gap if a new node has another transaction in place of the last delivered one.
// Blocks.
result<> check_cluster_history(const task_state& task);
// Call it before the stream's committed transaction is delivered.
void note_cluster_commit(position& stored, const assembler& stream);

}  // namespace weir::connectors::mysql
