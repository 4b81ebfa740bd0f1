// replicator: what the replicas of one shard need from other nodes. It runs a replica_fetcher for
// each leader, and sends the ISR changes of this shard's leaders to the controller, one request at
// a time. Owned by the shard.
#pragma once

#include "broker/controller/controller_gateway.hpp"
#include "broker/replication/replica_fetcher.hpp"

namespace weir::broker::replication {

class replicator {
  public:
    // `gateway` runs on `gateway_shard`.
    replicator(rpc::dialer dialer, replica_manager& replicas, fetcher_options options,
               throttle& limit, controller::controller_gateway& gateway, io::shard& gateway_shard);

    void start();
    // The gateway must have been closed.
    io::task<void> stop();

    std::uint64_t bytes_in() const;
    std::int64_t lag_max() const;

  private:
    io::task<void> assign_followers();
    io::task<void> propose_changes();
    io::task<bool> propose(std::vector<partition_key> keys);
    void report_laggards(const std::vector<partition_key>& keys);
    void review_later();

    rpc::dialer dialer_;
    replica_manager& replicas_;
    fetcher_options options_;
    throttle& throttle_;
    controller::controller_gateway& gateway_;
    io::shard& gateway_shard_;
    std::map<node_id, replica_fetcher> fetchers_;
    std::unique_ptr<io::timer> review_;
    bool is_stopping_ = false;
    io::task_group tasks_;
};

}  // namespace weir::broker::replication
