// state_topic: the settings of a store's topic, and its reader. Runs on the task's thread.
#pragma once

#include "connect/kafka/partition_scan.hpp"
#include "connect/kafka/producer.hpp"
#include "connect/worker/state/durable_store.hpp"
#include "connect/worker/state/peek.hpp"

namespace weir::connect::state {

// The caller sets the replication.
kafka::topic_spec state_topic_spec(std::string_view group);

struct topic_access {
    kafka::scan_access scan;
    std::optional<kafka::topic_rules> rules = {};  // of the topic, if the cluster shows them
};

// Checks the topic's settings and opens the store. The topic must exist.
store_result<std::unique_ptr<durable_store>> restore_store(store_options options,
                                                           topic_access access);

// The same checks, for a store that may be in use.
store_result<peeked_state> peek_store(const store_options& options, topic_access access,
                                      const peek_request& wanted);

}  // namespace weir::connect::state
