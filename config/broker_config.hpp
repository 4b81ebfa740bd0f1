// broker_config: the validated, typed settings of a broker, and their sources for DescribeConfigs.
// Plain values. dynamic_config.hpp applies changes that are made at run time.
#pragma once

#include <cstdint>
#include <expected>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "config/security_protocol.hpp"
#include "config/settings.hpp"

namespace weir::config {

struct security_config;

struct listener {
    std::string name;
    std::string host;
    std::uint16_t port = 0;
    security_protocol protocol = security_protocol::plaintext;

    bool operator==(const listener&) const = default;
};

// This node's place in a cluster.
struct cluster_config {
    bool is_broker = true;
    // By node id. A node that runs alone is its only voter, perhaps without an address.
    std::map<std::int32_t, listener> voters;
    std::optional<listener> controller_listener;  // where this node listens as a voter
    std::string inter_broker_listener;
    std::int64_t election_timeout_ms = 1000;
    std::int64_t fetch_timeout_ms = 2000;
    std::int64_t request_timeout_ms = 2000;
    std::int64_t retry_backoff_ms = 20;
    std::int64_t snapshot_bytes = 20'971'520;
    std::int64_t heartbeat_interval_ms = 2000;
    std::int64_t session_timeout_ms = 9000;
    std::int64_t silence_timeout_ms = 2500;  // 0: off
    bool controlled_shutdown_enable = true;
    bool auto_leader_rebalance_enable = true;
    std::int64_t leader_check_interval_seconds = 5;
    bool unclean_leader_election_enable = false;
    bool reads_by_rack = false;
    std::int64_t replica_lag_time_max_ms = 30'000;
    std::int32_t replica_fetch_wait_max_ms = 500;
    std::int32_t replica_fetch_max_bytes = 1'048'576;
    std::int32_t replica_fetch_response_max_bytes = 10'485'760;
    std::int64_t replica_fetch_backoff_ms = 1000;
    std::int64_t replica_socket_timeout_ms = 30'000;
    std::int64_t high_watermark_checkpoint_interval_ms = 5000;
    std::int64_t leader_throttled_rate = std::numeric_limits<std::int64_t>::max();
    std::int64_t follower_throttled_rate = std::numeric_limits<std::int64_t>::max();

    // The shortest time without a heartbeat after which a broker may be fenced.
    std::int64_t fenced_after_ms() const {
        const bool is_shorter = silence_timeout_ms > 0 && silence_timeout_ms < session_timeout_ms;
        return is_shorter ? silence_timeout_ms : session_timeout_ms;
    }
};

struct broker_config {
    std::int32_t node_id = 1;
    std::string cluster_id;  // empty: made at format, or read from meta.properties
    std::string data_dir = "data";
    std::optional<std::string> rack;
    std::vector<listener> listeners;  // those for clients
    // This node's own entry in controller.quorum.voters, then its further controller listeners.
    std::vector<listener> controllers;
    std::vector<listener> advertised;  // with port 0: the one that is bound
    bool flush_on_commit = true;
    std::int64_t journal_bytes = 0;
    std::int32_t shards = 0;
    std::optional<listener> metrics;
    std::string log_level = "info";
    bool log_json = false;

    std::int32_t num_partitions = 1;
    std::int16_t default_replication_factor = 1;
    std::int32_t min_insync_replicas = 1;
    bool auto_create_topics_enable = true;
    bool delete_topic_enable = true;
    bool is_cordoned = false;  // the data directory accepts no new partitions
    bool transaction_partition_verification_enable = true;
    std::int64_t retention_check_interval_ms = 300'000;
    std::int64_t checkpoint_interval_ms = 60'000;
    std::int64_t producer_id_expiration_ms = 86'400'000;
    bool log_cleaner_enable = true;
    std::int32_t log_cleaner_threads = 1;
    std::int64_t log_cleaner_dedupe_buffer_size = 134'217'728;
    double log_cleaner_io_max_bytes_per_second = std::numeric_limits<double>::max();
    std::int64_t log_cleaner_backoff_ms = 15'000;

    std::int64_t connections_max_idle_ms = 600'000;
    std::int64_t max_connections = INT32_MAX;
    std::int64_t max_connections_per_ip = INT32_MAX;
    std::map<std::string, std::size_t> max_connections_by_ip;  // by canonical IP address
    std::int64_t max_connection_creation_rate = INT32_MAX;
    bool dynamic_network_enable = true;
    std::int64_t socket_request_max_bytes = 104'857'600;
    std::int64_t queued_max_request_bytes = -1;
    std::int32_t fetch_max_bytes = 57'671'680;
    std::int32_t fetch_session_slots = 1000;
    std::int32_t quota_window_num = 11;
    std::int32_t quota_window_size_seconds = 1;
    std::int32_t controller_quota_window_num = 11;
    std::int32_t controller_quota_window_size_seconds = 1;

    std::int32_t offsets_topic_num_partitions = 50;
    std::int16_t offsets_topic_replication_factor = 3;
    std::int32_t offsets_topic_segment_bytes = 104'857'600;
    std::int64_t offsets_retention_minutes = 10'080;
    std::int64_t offsets_retention_check_interval_ms = 600'000;
    std::int32_t offset_metadata_max_bytes = 4096;
    std::int32_t transactions_topic_num_partitions = 50;
    std::int16_t transactions_topic_replication_factor = 3;
    std::int16_t transactions_topic_min_insync_replicas = 2;
    std::int32_t transactions_topic_segment_bytes = 104'857'600;
    std::int32_t transaction_max_timeout_ms = 900'000;
    std::int64_t transaction_timeout_check_interval_ms = 10'000;
    std::int32_t add_partitions_backoff_ms = 20;
    std::int32_t add_partitions_wait_ms_max = 100;
    std::int64_t transactional_id_expiration_ms = 604'800'000;
    std::int64_t transactional_id_expiry_interval_ms = 3'600'000;
    std::int32_t group_initial_rebalance_delay_ms = 250;
    std::int32_t group_min_session_timeout_ms = 6000;
    std::int32_t group_max_session_timeout_ms = 1'800'000;
    std::int32_t group_max_size = INT32_MAX;
    std::vector<std::string> group_rebalance_protocols = {"classic", "consumer", "streams"};
    std::int32_t group_consumer_assignment_interval_ms = 1000;
    std::int32_t group_consumer_min_assignment_interval_ms = 0;
    std::int32_t group_consumer_max_assignment_interval_ms = 15'000;
    std::int32_t group_consumer_heartbeat_interval_ms = 5000;
    std::int32_t group_consumer_min_heartbeat_interval_ms = 5000;
    std::int32_t group_consumer_max_heartbeat_interval_ms = 15'000;
    std::int32_t group_consumer_session_timeout_ms = 45'000;
    std::int32_t group_consumer_min_session_timeout_ms = 45'000;
    std::int32_t group_consumer_max_session_timeout_ms = 60'000;
    std::int32_t group_consumer_max_size = INT32_MAX;
    std::int32_t group_consumer_regex_refresh_interval_ms = 600'000;
    std::vector<std::string> group_consumer_assignors = {"uniform", "range"};
    std::string group_consumer_migration_policy = "bidirectional";  // in small letters

    // As written: for DescribeConfigs, and as the defaults of topics.
    settings written;
    cluster_config cluster;
    // Null if there is no TLS, no SASL and no authorizer.
    std::shared_ptr<const security_config> security;

    bool is_voter() const { return cluster.voters.contains(node_id); }
    // The quorum has other nodes than this one.
    bool has_other_voters() const { return cluster.voters.size() > (is_voter() ? 1U : 0U); }
    // No other node can join it.
    bool is_alone() const { return !has_other_voters() && !cluster.controller_listener; }
};

// Makes the typed configuration of checked settings. Adds to `from.errors` and `.warnings` what is
// wrong as a whole; the result counts only when there are no errors.
broker_config make_broker_config(settings& from);

// "NAME://host:port", a list of them.
std::expected<std::vector<listener>, std::string> parse_listeners(std::string_view text);

// Returns an IP address in the form that sockets report it; nothing if the text is no address.
std::optional<std::string> canonical_address(std::string text);

}  // namespace weir::config
