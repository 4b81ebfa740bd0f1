// position_store: reads the stored positions of sources from connect-offsets.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "connect/kafka/consumer.hpp"
#include "connect/stores/shared_call.hpp"

namespace weir::connect::stores {

// As Kafka Connect's offset.storage.topic.
inline constexpr std::string_view positions_topic = "connect-offsets";
// Names the group of workers that wrote a position, if it has a name.
inline constexpr std::string_view position_group_header = "weir.group";
// The caller sets the replication.
kafka::topic_spec positions_topic_spec();

// By partition, both as JSON objects.
using positions = std::map<std::string, std::string>;

struct read_options {
    kafka::client_options client;
    std::string component;
    kafka::milliseconds timeout{30000};
    // Asked now and then: whether to give up.
    std::function<bool()> stop = {};
    // If set, and another group wrote the latest position, the read fails with bad_setting.
    std::string group = {};
    // Does not wait for open transactions, and takes a missing topic as empty. Such reads need a
    // position_store of their own.
    bool is_preview = false;
};

// All committed positions of the component: up to the high watermark as it is at the beginning, so
// that a transaction of somebody else that is under way is waited for rather than hides what comes
// behind it. Any error but bad_setting may heal.
kafka::client_result<positions> read_positions(const read_options& options);

// Lets the sources of a worker that start together share one pass over the topic. Nothing is
// cached: a source needs the end of the topic as of a time after it has fenced its predecessor.
// Thread safe.
class position_store {
  public:
    // Like read_positions(). The pass may use the client options and timeout of another caller.
    kafka::client_result<positions> read(const read_options& options);

  private:
    struct request;
    bool serve_waiting(const read_options& options);

    shared_call passes_;
    std::mutex mutex_;
    std::vector<request*> waiting_;
};

}  // namespace weir::connect::stores
