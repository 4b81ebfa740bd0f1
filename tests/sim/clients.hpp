// clients: the workloads of a simulation. They speak Kafka's protocol from host 0, retry as Kafka's
// clients do, and tell the referee what they were told.
#pragma once

#include "tests/sim/client.hpp"

namespace weir::sim {

inline constexpr std::string_view keyed_topic = "keyed";
inline constexpr std::string_view trimmed_topic = "trimmed";
inline constexpr int plain_partitions = 2;

struct workload_options {
    std::vector<broker::node_id> brokers;
    io::duration pause_max = 1s;  // between two requests of a workload
    int replicas = 3;
    int min_isr = 2;
    bool reassigns = false;
    bool deletes = false;  // by compaction, retention, DeleteRecords and DeleteTopics
    bool changes_configs = false;
    bool changes_features = false;
};

class clients {
  public:
    clients(world& in, wire& network, referee& judge, workload_options options);

    // Every workload finishes what it has begun, and then succeeds once more.
    void finish() { is_finishing_ = true; }
    bool have_finished() const { return has_begun_ && tasks_.size() == 0; }
    // The last error that a workload has retried.
    const std::string& last_error() const { return host_.last_error; }
    // The number of acknowledged batches of the idempotent producers, by partition.
    const std::array<int, plain_partitions>& progress() const { return progress_; }
    // Compares what the clients were told with the final history.
    void check_results();

  private:
    struct transaction {
        std::array<target, 2> logs;
        std::optional<bool> is_committed = false;  // empty: not known
    };
    // A batch that was acknowledged with acks=1.
    struct receipt {
        broker::offset at;
        broker::leader_epoch epoch;
        std::uint32_t crc = 0;
    };
    // The member that was last given a partition, and the generation or member epoch of that.
    struct grant {
        std::string member;
        broker::generation_id since{-1};
    };

    io::task<void> begin();
    io::task<bool> rest();
    topic_plan plan_for(std::string_view topic, topic_configs configs = {}) const;
    io::task<void> run_producer(int partition);
    io::task<void> run_leader_acks();
    io::task<void> run_consumer();
    io::task<void> run_offset_commits();
    io::task<void> await_offset(client& via, std::string group, std::set<broker::offset> possible);
    void check_receipts();

    // transactions.cpp
    io::task<void> run_transactions(bool is_classic);
    io::task<bool> write_transaction(client& via, producer as, std::string name);
    void check_transactions();

    // groups.cpp
    using holdings = std::map<int, broker::generation_id>;  // since when, by partition
    void begin_group();
    io::task<void> run_classic_member();
    io::task<std::optional<holdings>> rejoin(client& via, group_member& self);
    io::task<void> run_consumer_member(int number);
    void note_grant(const group_member& to, int partition);
    io::task<bool> commit_held(client& via, group_member self, holdings held);

    // changes.cpp
    io::task<void> begin_changes(client& via);
    io::task<void> run_reassignments();
    io::task<void> run_keyed_writes();
    io::task<void> run_record_deletions();
    io::task<void> run_topic_deletions();
    io::task<void> run_config_changes();
    io::task<void> run_feature_changes();

    world& world_;
    referee& referee_;
    workload_options options_;
    client_host host_;
    io::task_group tasks_;
    bool has_begun_ = false;
    bool is_finishing_ = false;
    std::array<int, plain_partitions> progress_{};
    std::map<std::string, transaction> transactions_;  // by the value of their records
    std::vector<receipt> receipts_;
    std::vector<broker::offset> consumed_;  // the batches that the consumer has shown
    broker::offset consumed_until_;
    std::array<grant, plain_partitions> grants_;
    std::map<broker::generation_id, std::string> assignments_;  // of the classic group
};

}  // namespace weir::sim
