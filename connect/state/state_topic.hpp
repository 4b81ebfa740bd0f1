// state_topic: the settings of a store's topic, and its reader. Runs on the task's thread.
#pragma once

#include "connect/kafka/consumer.hpp"
#include "connect/kafka/producer.hpp"
#include "connect/state/durable_store.hpp"
#include "connect/state/peek.hpp"

namespace weir::connect::state {

// The caller sets the replication.
kafka::topic_spec state_topic_spec(std::string_view group);

struct topic_access {
    kafka::consumer& cluster;      // for offsets; must be read_uncommitted
    kafka::client_options reader;  // with a group.id, which is never joined
    kafka::client_choice client = kafka::client_choice::automatic;
    std::optional<kafka::topic_rules> rules = {};  // of the topic, if the cluster shows them
};

// Checks the topic's settings and opens the store. The topic must exist.
store_result<std::unique_ptr<durable_store>> restore_store(store_options options,
                                                           topic_access access);

// The same checks, for a store that may be in use.
store_result<peeked_state> peek_store(const store_options& options, topic_access access,
                                      const peek_request& wanted);

struct partition_scan {
    std::string topic;
    std::int32_t partition = 0;
    changelog_range range = {};
    std::function<bool()> is_stopping = {};
    // After so long at a transaction that is open, the scan ends early. Below 0: it fails later.
    std::int64_t open_wait_ms = -1;
};

// Visits the committed records of any topic until `visit` returns false. Returns whether it has
// reached the end. If access is denied, the failure is `refused`.
store_result<bool> scan_partition(partition_scan scan, topic_access access,
                                  const std::function<bool(const kafka::message&)>& visit);

}  // namespace weir::connect::state
