// admin: the driver of admin_core, for the requests that librdkafka cannot send. Every call blocks.
// Each request is retried for at most `request_timeout`. Belongs to one thread.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/uuid.hpp"
#include "broker/client/core/client_types.hpp"
#include "broker/protocol/messages/describe_configs_response.hpp"
#include "broker/protocol/messages/list_offsets_response.hpp"
#include "broker/protocol/messages/metadata_response.hpp"
#include "broker/protocol/messages/offset_delete_request.hpp"
#include "broker/protocol/messages/offset_fetch_response.hpp"

namespace weir::broker::client {

struct described_member {
    std::string id;
    std::string client_id;
};

struct group_description {
    error_code error = error_code::none;  // for example, while the coordinator loads the group
    std::vector<described_member> members;
};

struct leaving_member {
    std::string group;
    std::string member;
    std::string reason;  // for the broker's log
};

class admin {
  public:
    explicit admin(client_settings settings);
    ~admin();
    admin(const admin&) = delete;
    admin& operator=(const admin&) = delete;

    // An unknown group has no members.
    outcome<group_description> describe_group(const std::string& group);
    // Succeeds if the coordinator responds, even with an error: the member may have left already.
    outcome<void> leave_group(const leaving_member& leaving);
    // All offsets of a group. Does not wait for open transactions.
    outcome<protocol::offset_fetch_response> fetch_offsets(const std::string& group);
    // An unknown group or partition is no error.
    outcome<void> delete_offsets(const protocol::offset_delete_request& request);
    // Creates no topic.
    outcome<protocol::metadata_response> describe_topics(const std::vector<std::string>& topics);
    outcome<protocol::describe_configs_response> describe_configs(
        const std::vector<std::string>& topics, std::initializer_list<std::string> keys);
    // Takes partitions by topic. The bootstrap server must be their leader.
    outcome<protocol::list_offsets_response> first_offsets(
        const std::map<std::string, std::vector<partition_index>>& topics);
    // In the order of `topics`. Zero for an unknown topic, and before Kafka 2.8.
    outcome<std::vector<base::uuid>> topic_ids(const std::vector<std::string>& topics);
    outcome<std::string> cluster_id();
    // Asks for all topics, so the broker logs no denial if the user may not describe this one.
    outcome<bool> lists_topic(const std::string& topic);

  private:
    struct state;
    std::unique_ptr<state> state_;
};

}  // namespace weir::broker::client
