// replica_state: whether a server replicates from another one, and how well. The functions block.
#pragma once

#include "connectors/mysql/model/gtid_set.hpp"
#include "connectors/mysql/server/session.hpp"

namespace weir::connectors::mysql {

struct replica_state {
    bool is_replica = false;
    bool is_applying = false;   // it may still get transactions
    bool is_receiving = false;  // it is connected to a primary
    bool has_stopped_thread = false;
    bool can_see_status = true;
    bool is_hidden = false;   // it has been a replica, and the user may not see whether it still is
    bool is_cut_off = false;  // from its group or Galera cluster; `fault` says so
    gtid_set received = {};   // from its group, whether it has applied them or not
    std::string progress = {};     // changes whenever it applies a transaction of another server
    std::string filters = {};      // the names of those that are set
    std::string fault = {};        // why it gets no changes from its primary
    std::string galera_view = {};  // the same on all nodes that form a cluster; else empty
};

result<replica_state> read_replica_state(session& server);
// The names of the replication filters that may hide changes, also on a promoted server.
result<std::string> read_filters(session& server);
// A Galera node that has left its cluster refuses writes too.
result<bool> is_read_only(session& server);
// Waits until a Galera node has applied what its cluster has committed so far.
result<> await_galera_commits(session& server);

// Takes the global values of these variables, which are empty if the server lacks them. Pure.
bool runs_galera(std::string_view wsrep_on, std::string_view provider);
result<bool> runs_galera(session& server);

}  // namespace weir::connectors::mysql
