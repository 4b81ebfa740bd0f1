// clients: the workloads of a simulation. They speak Kafka's protocol from host 0, retry as Kafka's
// clients do, and tell the referee what they were told.
#pragma once

#include "broker/rpc/link.hpp"
#include "tests/sim/referee.hpp"

namespace weir::sim {

struct workload_options {
    std::vector<broker::node_id> brokers;
    io::duration pause_max = 1s;  // between two requests of a workload
    int min_isr = 2;
    bool reassigns = false;
};

class clients {
  public:
    clients(world& in, wire& network, referee& judge, workload_options options);

    // Every workload finishes what it has begun, and then succeeds once more.
    void finish() { is_finishing_ = true; }
    bool have_finished() const { return has_begun_ && tasks_.size() == 0; }
    // The last error that a workload has retried.
    const std::string& last_error() const { return last_error_; }
    // Each transaction must be in the history wholly or not at all, as its client was told.
    void check_transactions();

  private:
    class session;
    struct producer {
        broker::producer_id id;
        broker::producer_epoch epoch;
        std::optional<std::string> transactional_id;
    };

    io::task<void> begin();
    io::task<bool> rest();
    io::task<producer> init_producer(session& via, std::optional<std::string> transactional_id);
    io::task<broker::error_code> produce(session& via, producer as, int partition,
                                         std::int32_t sequence, std::string value);
    io::task<void> run_producer(int partition);
    io::task<void> run_consumer(int partition);
    io::task<void> run_transactions();
    io::task<void> run_offset_commits();
    io::task<void> run_reassignments();

    world& world_;
    referee& referee_;
    workload_options options_;
    host_state host_;
    process process_{.host = host_};
    shard home_;
    std::unique_ptr<io::connector> connector_;
    io::task_group tasks_;
    bool has_begun_ = false;
    bool is_finishing_ = false;
    std::string last_error_;
    std::map<std::string, std::optional<bool>> transactions_;  // committed? Empty: not known
};

}  // namespace weir::sim
