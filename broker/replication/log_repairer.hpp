// log_repairer: replaces the damaged batches of a shard's replicas with copies from other replicas,
// which it reads as a consumer. The replica keeps its role meanwhile. Owned by the shard.
#pragma once

#include "broker/replication/replica_manager.hpp"
#include "broker/rpc/link.hpp"

namespace weir::broker::replication {

class log_repairer {
  public:
    // `listener` is inter.broker.listener.name.
    log_repairer(const rpc::dialer& dialer, replica_manager& replicas, std::string listener)
        : home_(dialer.home),
          replicas_(replicas),
          listener_(std::move(listener)),
          links_(dialer),
          tasks_(dialer.home) {}

    void start() { tasks_.spawn(run()); }
    io::task<void> stop();

  private:
    io::task<void> run();
    io::task<bool> repair(partition_ref replica);
    io::task<bool> copy_from(node_id peer, partition_ref replica);

    io::shard& home_;
    replica_manager& replicas_;
    std::string listener_;
    rpc::links links_;
    bool is_stopping_ = false;
    io::task_group tasks_;
};

}  // namespace weir::broker::replication
