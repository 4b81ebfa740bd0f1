// admin: removes members from groups and looks up topic ids. librdkafka has no calls for these, so
// they use broker/client even when librdkafka carries the records. Each call opens its own
// connections and blocks; any thread may call.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "connect/kafka/topic_facts.hpp"

namespace weir::connect::kafka::builtin {

// False if only librdkafka can log in, as with Kerberos. A group then waits for the sessions of a
// crashed process to expire, and topic ids stay unknown.
bool supports_admin(const setting_list& settings);

struct group_client {
    std::string group;
    std::string client_id;
};

class admin {
  public:
    // Uses only bootstrap.servers and the security settings.
    explicit admin(client_options options) : options_(std::move(options)) {}

    // Removes a member whose process has exited.
    client_result<void> leave_group(const membership& of) const;
    // Removes the members with a client id, after a short wait for them to leave by themselves.
    client_result<void> remove_client(const group_client& removed) const;
    client_result<bool> has_members(const std::string& group) const;
    // 32 bits of each topic's id, which differs from that of an earlier topic with the same name.
    // 0 means that the cluster has no id for it.
    client_result<std::vector<std::uint32_t>> topic_ids(
        const std::vector<std::string>& topics) const;
    // All offsets of a group. Unlike the other calls, this one keeps its connections for the next
    // group, so only one thread may make it.
    client_result<std::vector<group_offset>> committed_offsets(const std::string& group);
    // Fails while a member subscribes to one of the topics. `partitions` is sorted by topic.
    client_result<void> delete_offsets(const std::string& group,
                                       const std::vector<group_offset>& partitions) const;
    // Empty after an error.
    std::string cluster_id() const;
    // Whether the topic is missing or hidden from this user; false after an error.
    bool lacks_topic(const std::string& topic) const;

  private:
    struct kept_client;

    client_options options_;
    std::shared_ptr<kept_client> kept_;
};

struct surveyed_topics {
    std::string cluster_id;           // empty until a broker has been asked
    std::vector<topic_facts> topics;  // in the order of the names
};

// Asks again and again for the ids, settings and first offsets of some topics. It keeps its
// connections, so it belongs to one thread.
class topic_survey {
  public:
    // Uses only bootstrap.servers and the security settings; see supports_admin().
    explicit topic_survey(client_options options);
    ~topic_survey();

    // Creates no topic. A denied question is seldom repeated, because a broker logs each denial.
    client_result<surveyed_topics> describe(const std::vector<std::string>& names);

  private:
    struct state;
    std::unique_ptr<state> state_;
};

}  // namespace weir::connect::kafka::builtin
