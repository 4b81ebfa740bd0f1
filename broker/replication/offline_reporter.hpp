// offline_reporter: tells the controller which replicas of a shard cannot work, so that only those
// partitions get other leaders. It assigns them to the directory id that stands for a lost disk
// (KIP-858), and back when they work again. Owned by the shard.
#pragma once

#include "broker/controller/controller_gateway.hpp"
#include "broker/replication/replica_manager.hpp"

namespace weir::broker::replication {

// Whether the metadata can show that a single replica is offline.
bool can_report_offline(const controller::metadata_image& image);

class offline_reporter {
  public:
    // `gateway` runs on `gateway_shard`.
    offline_reporter(io::shard& home, replica_manager& replicas,
                     controller::controller_gateway& gateway, io::shard& gateway_shard)
        : home_(home),
          replicas_(replicas),
          gateway_(gateway),
          gateway_shard_(gateway_shard),
          changed_(home),
          tasks_(home) {}

    void start() { tasks_.spawn(run()); }
    // A replica or the metadata has changed.
    void review();
    // The gateway must have been closed.
    io::task<void> stop();

  private:
    io::task<void> run();
    io::task<bool> report();

    io::shard& home_;
    replica_manager& replicas_;
    controller::controller_gateway& gateway_;
    io::shard& gateway_shard_;
    bool is_due_ = true;
    bool is_stopping_ = false;
    io::condition changed_;
    io::task_group tasks_;
};

}  // namespace weir::broker::replication
