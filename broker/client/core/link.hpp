// link: a connection to a broker as the core sees it: what is under way on it, in order, and what
// the broker at its other end understands. Pure.
#pragma once

#include <array>
#include <deque>

#include "broker/client/core/client_types.hpp"
#include "broker/protocol/messages/api_keys.hpp"
#include "broker/protocol/messages/api_versions_response.hpp"

namespace weir::broker::client {

struct batch;  // of a producer

enum class link_state : std::uint8_t { closed, opening, greeting, ready };

// Whose answer it is that is awaited.
enum class asked_for : std::uint8_t {
    greeting,
    cluster,
    coordinator,
    transaction,
    admin,
    records,  // to be written, or read
    offsets,
};

struct request_under_way {
    std::int32_t correlation = 0;
    protocol::api_key key = protocol::api_key::produce;
    std::int16_t version = 0;
    asked_for purpose = asked_for::records;
    time_us deadline = never;
    time_us hold_time = 0;  // how much longer the broker may hold it, as in a rebalance
    std::vector<std::shared_ptr<batch>> batches;
};

struct link {
    link_id id = 0;
    server_address where;
    link_state state = link_state::closed;
    std::deque<request_under_way> requests;
    std::size_t produce_requests = 0;
    time_us retry_at = 0;
    time_us muted_until = 0;  // a quota's throttle
    time_us opened_at = 0;
    std::uint32_t failures = 0;
    std::int16_t greeting_version = 3;
    std::string setup_trouble = {};  // such as a refused login; outdated once the link is ready

    struct version_range {
        std::int16_t min = 0;
        std::int16_t max = -1;
    };
    static constexpr std::size_t key_count = 128;
    std::array<version_range, key_count> versions{};

    bool is_ready(time_us now) const { return state == link_state::ready && now >= muted_until; }
    bool is_being_set_up() const {
        return state == link_state::opening || state == link_state::greeting;
    }
    // KIP-219: the broker reads nothing for so long, not even the requests that are in flight.
    void throttle(std::int32_t pause_ms, time_us now);
    void learn(const protocol::api_versions_response& from);
    // The highest version that both know, or -1.
    std::int16_t choose(protocol::api_key key, version_range ours) const;
};

}  // namespace weir::broker::client
