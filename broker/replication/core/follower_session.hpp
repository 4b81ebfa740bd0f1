// follower_session: a follower's side of a fetch session (KIP-227). It removes from each request
// the partitions that the leader already has with the same position. Pure.
#pragma once

#include <map>

#include "broker/protocol/messages/fetch_request.hpp"

namespace weir::broker::replication {

class follower_session {
  public:
    // Turns a request that lists all wanted partitions into the next one of the session.
    void shorten(protocol::fetch_request& request);
    // The request was answered. With session id 0, the leader has no room for a session.
    void on_response(std::int32_t session_id);
    // The next request lists all partitions and replaces the session.
    void restart();

  private:
    struct position {
        leader_epoch epoch;
        offset from;
        leader_epoch last_epoch;
        offset log_start;
        bool operator==(const position&) const = default;
    };
    struct entry {
        position sent;
        std::uint64_t round = 0;  // of the latest request that included the partition
    };

    std::int32_t id_ = 0;
    std::int32_t epoch_ = 0;
    std::uint64_t round_ = 0;
    std::map<std::pair<topic_id, partition_index>, entry> partitions_;
};

}  // namespace weir::broker::replication
