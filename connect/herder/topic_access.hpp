// topic_access: the names and client settings of the herder's two topics, and the list of
// all topics that hold the worker's state.
#pragma once

#include "connect/herder/core/model.hpp"
#include "connect/stores/compacted_log.hpp"
#include "connect/stores/own_topic_watch.hpp"
#include "connect/worker/task/worker_options.hpp"

namespace weir::connect::herder {

class member;

enum class topic_role : std::uint8_t { configs, status };

// Only the client settings, without a topic.
stores::log_options log_options_of(const worker::worker_options& worker,
                                   const std::string& client_id);
stores::log_options log_options_of(topic_role role, const std::string& scope,
                                   const worker::worker_options& worker,
                                   std::function<void(stores::log_update)> on_update);
// All parts of `owner` must exist, and outlive the watch.
stores::own_topic_watch::options watch_options_of(member& owner);
std::vector<stores::log_record> log_records_of(core::records records);

// Whether a cluster with logins shows this user no config topic. Reading it instead would log a
// denial there at each start of a worker that does not need it.
bool is_config_topic_hidden(const std::string& scope, const worker::worker_options& worker);
// Empty after an error, and if only librdkafka can log in.
std::string ask_cluster_id(const worker::worker_options& worker);

// Stores the outcome of a background operation in `failure`, and logs it if it has changed.
void note_outcome(const kafka::client_result<void>& outcome, std::string& failure);

}  // namespace weir::connect::herder
