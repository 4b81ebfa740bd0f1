// The inputs and outputs of group_core, as plain values.
#pragma once

#include <map>

#include "broker/client/core/client_types.hpp"

namespace weir::broker::client {

enum class assignor : std::uint8_t { range, roundrobin };

// The defaults are those of Kafka's consumers.
struct group_settings {
    std::string group;
    assignor strategy = assignor::range;
    time_us session_timeout = 45'000 * us_per_ms;
    time_us heartbeat_interval = 3000 * us_per_ms;
    time_us poll_interval_max = 300'000 * us_per_ms;
    bool requires_stable_offsets = true;  // waits for transactions that commit offsets
};

using topic_partitions = std::map<std::string, std::vector<std::int32_t>>;
using offset_entries = std::vector<group_offsets::entry>;

struct group_change {
    // `lost`: another member may have the partitions already.
    enum class kind : std::uint8_t { assigned, revoked, lost };
    kind what = kind::assigned;
    topic_partitions partitions;
};

// The member keeps trying after each of these.
struct group_problem {
    failure error;
    std::string topic = {};
    bool is_repeated = false;  // of a connection that has failed before
};

}  // namespace weir::broker::client
