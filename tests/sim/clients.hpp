// clients: the workloads of a simulation. They speak Kafka's protocol from host 0, retry as Kafka's
// clients do, and tell the referee what they were told.
#pragma once

#include "tests/sim/referee.hpp"
#include "tests/sim/session.hpp"

namespace weir::sim {

inline constexpr std::string_view plain_topic = "t";  // never loses a record
inline constexpr std::string_view keyed_topic = "keyed";
inline constexpr std::string_view trimmed_topic = "trimmed";
inline constexpr int plain_partitions = 2;

struct workload_options {
    std::vector<broker::node_id> brokers;
    io::duration pause_max = 1s;  // between two requests of a workload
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
    // Each transaction must be in the history wholly or not at all, as its client was told.
    void check_transactions();

  private:
    using topic_configs = std::map<std::string, std::string>;
    struct producer {
        broker::producer_id id = broker::no_producer_id;
        broker::producer_epoch epoch = broker::no_producer_epoch;
        std::optional<std::string> transactional_id;
        std::int16_t produce_version = 12;
    };
    struct record {
        std::optional<std::string> key;
        std::optional<std::string> value;
        std::int32_t sequence = -1;
    };
    struct transaction {
        std::array<target, 2> logs;
        std::optional<bool> is_committed = false;  // empty: not known
    };

    io::task<void> begin();
    io::task<bool> rest();
    io::task<void> create(session& via, std::string_view topic, int partitions,
                          topic_configs configs);
    io::task<producer> init_producer(session& via, std::optional<std::string> transactional_id);
    io::task<broker::error_code> produce(session& via, producer as, target to, record what);
    io::task<void> run_producer(int partition);
    io::task<void> run_consumer(int partition);
    io::task<void> run_offset_commits();

    // transactions.cpp
    io::task<void> run_transactions();
    io::task<void> run_classic_transactions();
    io::task<bool> write_classic(session& via, producer as, std::string name);
    io::task<bool> commit_classic_offset(session& via, producer as, broker::offset position);
    io::task<std::optional<producer>> end_transaction(session& via, producer as, std::string name);
    io::task<void> check_classic_offset(session& via, std::set<broker::offset> possible);

    // changes.cpp
    io::task<void> begin_changes(session& via);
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
};

}  // namespace weir::sim
