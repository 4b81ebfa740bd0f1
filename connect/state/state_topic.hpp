// state_topic: the settings of a store's topic, and its reader. Runs on the task's thread.
#pragma once

#include "connect/kafka/consumer.hpp"
#include "connect/kafka/producer.hpp"
#include "connect/state/durable_store.hpp"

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

}  // namespace weir::connect::state
