// client: the requests that workloads and scripts share. Each is retried as Kafka's clients do, and
// the referee checks what it returns.
#pragma once

#include "broker/protocol/messages/fetch_response.hpp"
#include "broker/protocol/messages/produce_request.hpp"
#include "tests/sim/session.hpp"

namespace weir::sim {

inline constexpr std::string_view plain_topic = "t";  // never loses a record
inline constexpr std::string_view offsets_topic = "__consumer_offsets";
inline constexpr std::string_view transactions_topic = "__transaction_state";
inline constexpr std::size_t topic_name_max = 249;

inline constexpr auto top_level_error = [](const auto& response) { return response.error_code; };
inline constexpr auto partition_error = [](const auto& response) {
    return response.topics.at(0).partitions.at(0).error_code;
};

using topic_configs = std::map<std::string, std::string>;

struct topic_plan {
    std::string name;
    int partitions = 1;
    int replication_factor = 3;
    std::vector<int> replicas;  // of each partition; if empty, the controller chooses
    topic_configs configs;
};

struct producer {
    broker::producer_id id = broker::no_producer_id;
    broker::producer_epoch epoch = broker::no_producer_epoch;
    std::optional<std::string> transactional_id;  // also the name of its group
    bool is_classic = false;                      // uses version 1 of the transaction protocol
};

struct record {
    std::optional<std::string> key;
    std::optional<std::string> value;
    std::int32_t sequence = -1;
};

// Who commits an offset.
struct group_member {
    std::string group;
    std::string id;
    broker::generation_id generation{-1};
};

class client : public session {
  public:
    using session::session;
    using error_code = broker::error_code;
    using fetched = broker::rpc::answer<broker::protocol::fetch_response>;

    io::task<void> create(topic_plan plan);
    io::task<void> delete_topic(std::string name);
    io::task<void> configure(std::string_view topic, topic_configs changes);
    // Without replicas, it cancels the reassignment.
    io::task<void> reassign(target log, std::vector<int> replicas);
    io::task<void> use_eligible_replicas(bool is_on);
    // Up to the high watermark.
    io::task<void> delete_records(target log);

    io::task<producer> init_producer(std::optional<std::string> transactional_id);
    base::bytes batch_of(const producer& as, const record& what);
    // The request refers to `batch`.
    static broker::protocol::produce_request request_for(const producer& as, target to,
                                                         base::bytes& batch);
    io::task<error_code> produce(producer as, target to, record what);
    // With isolation level read_committed. A follower may answer if `to` is any_broker.
    io::task<fetched> fetch(target to, target log, broker::offset from);
    io::task<broker::offset> high_watermark(target log);

    io::task<error_code> add_partition(producer as, target log);
    io::task<error_code> add_group(producer as);
    // Returns the producer for the next transaction; nothing if the request has failed.
    io::task<std::optional<producer>> end_transaction(producer as, bool commits);

    // These are the offsets of a partition of plain_topic, by default the first.
    io::task<error_code> commit_in_transaction(producer as, broker::offset position);
    io::task<error_code> commit(group_member as, broker::offset position, int partition = 0);
    io::task<broker::offset> committed(std::string group, int partition = 0);
};

}  // namespace weir::sim
