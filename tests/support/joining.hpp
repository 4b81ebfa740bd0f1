// Brings a broker into a controller_core, with the requests that a real one sends.
#pragma once

#include "broker/controller/core/controller_core.hpp"

namespace weir::test {

struct joiner {
    std::int32_t id = 1;
    std::int64_t epoch = 0;  // the offset of its registration
    std::int64_t previous_epoch = -1;
    std::optional<std::string> rack = std::nullopt;
};

inline broker::protocol::broker_registration_request registration_of(const joiner& who) {
    broker::protocol::broker_registration_request request;
    request.broker_id = broker::node_id(who.id);
    request.incarnation_id = {.high = 1, .low = static_cast<std::uint64_t>(who.epoch)};
    request.listeners.push_back({.name = "PLAINTEXT", .host = "h", .port = 9092});
    request.rack = who.rack;
    request.log_dirs = {{.high = 2, .low = static_cast<std::uint64_t>(who.id)}};
    request.previous_broker_epoch = who.previous_epoch;
    for (const auto& each : broker::controller::known_features()) {
        request.features.push_back({.name = each.name,
                                    .min_supported_version = each.min_level,
                                    .max_supported_version = each.max_level});
    }
    return request;
}

// Registers the broker and unfences it. Returns the records of both.
inline broker::controller::metadata_records join(broker::controller::controller_core& core,
                                                 const joiner& who) {
    core.set_position(0, broker::offset(who.epoch));
    auto records = core.broker_registration(registration_of(who)).records;
    const auto beat = core.broker_heartbeat({.broker_id = broker::node_id(who.id),
                                             .broker_epoch = who.epoch,
                                             .current_metadata_offset = broker::offset(who.epoch)});
    records.insert(records.end(), beat.records.begin(), beat.records.end());
    return records;
}

}  // namespace weir::test
