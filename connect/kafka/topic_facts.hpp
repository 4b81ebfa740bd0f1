// topic_facts: what the cluster says about a topic at one moment.
#pragma once

#include "connect/kafka/producer.hpp"

namespace weir::connect::kafka {

struct topic_facts {
    enum class presence : std::uint8_t { unknown, missing, present };

    presence state = presence::unknown;
    std::uint32_t id = 0;  // 32 bits of it; 0 if the cluster has no ids
    std::int32_t partitions = 0;
    // The sum over all partitions; below 0 if a leader has not answered.
    std::int64_t first_offset = -1;
    std::optional<topic_rules> rules = {};  // only its cleanup.policy and batch size
};

}  // namespace weir::connect::kafka
