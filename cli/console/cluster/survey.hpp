// survey: the state of the cluster, as far as one route needs it. A negative figure is unknown.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/json/value.hpp"
#include "broker/protocol/ids.hpp"

namespace weir::cli::console::cluster {

using broker::node_id;
inline constexpr std::int64_t unknown = -1;

struct partition_state {
    std::int32_t index = 0;
    node_id leader = broker::no_node;
    std::vector<node_id> replicas;
    std::vector<node_id> in_sync;
    std::int64_t start = unknown;
    std::int64_t end = unknown;
    std::int64_t bytes = unknown;  // of the leader's log

    bool is_offline() const { return leader == broker::no_node; }
    bool is_under_replicated() const { return !is_offline() && in_sync.size() < replicas.size(); }
};

struct topic_state {
    std::vector<partition_state> partitions;  // by index
    std::int64_t in_sync_min = unknown;
};

struct group_position {
    std::string topic;
    std::int32_t partition = 0;
    std::int64_t committed = unknown;
    std::int64_t end = unknown;
    std::string member = {};
};

struct group_state {
    std::string name;
    std::string state;
    node_id coordinator = broker::no_node;
    std::vector<group_position> positions = {};
};

struct node_state {
    node_id id = broker::no_node;
    std::string address = {};
    std::string rack = {};
    bool is_broker = false;
    bool is_voter = false;
    bool is_running = false;
    bool follows_quorum = false;  // it has recently caught up with the quorum's leader
    std::int64_t quorum_lag = unknown;
    std::int64_t leaders = 0;
    std::int64_t replicas = 0;
    std::int64_t bytes = unknown;
    std::int64_t free_bytes = unknown;
};

enum class subject : std::uint8_t { topics, topic, groups, group, nodes };

struct survey {
    subject about = subject::nodes;
    std::string name;  // of the topic or group

    std::string failure;                // why nothing is known
    std::vector<std::string> problems;  // why figures are missing; without topic or group names
    std::string cluster_id;
    std::vector<node_state> nodes;  // by id
    std::map<std::string, topic_state> topics;
    std::vector<group_state> groups;
    base::json::value quorum;
    base::json::value settings;  // of the topic
    base::json::value members;   // of the group
};

}  // namespace weir::cli::console::cluster
