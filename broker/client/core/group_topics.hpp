// group_topics: the topics that a group member watches, and whether they have changed since it
// joined. A leader also watches the topics of the other members. Pure.
#pragma once

#include "broker/client/core/assignors.hpp"

namespace weir::broker::client {

class group_topics {
  public:
    void subscribe(const std::vector<std::string>& topics);
    // The topics to ask for in a Metadata request.
    std::set<std::string> names() const;
    // Takes a topic of the response. Returns true for a new error of a subscribed topic.
    bool update(const std::string& topic, error_code error, std::int32_t partition_count);

    // Whether every one of names() was in a response.
    bool is_known() const;
    // The subscribed topics that exist.
    partition_counts existing() const;

    // Before JoinGroup. Returns the subscription to send.
    std::vector<std::string> join();
    // After JoinGroup has made this member the leader.
    void lead(const member_subscriptions& members);
    // The counts for the leader's assignment, once is_known().
    const partition_counts& fix_counts();
    // Whether the assignment no longer fits the topics.
    bool has_changed() const;

  private:
    struct topic_state {
        std::int32_t partition_count = 0;
        error_code error = error_code::none;
    };
    void forget_unwatched();

    std::set<std::string> subscribed_;
    std::set<std::string> led_;
    std::map<std::string, topic_state> known_;
    partition_counts joined_;
    partition_counts assigned_;
};

}  // namespace weir::broker::client
