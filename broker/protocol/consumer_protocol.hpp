// consumer_protocol: the subscriptions and assignments that consumers of the classic protocol
// exchange through their coordinator. Each begins with its version. Pure.
#pragma once

#include <algorithm>
#include <optional>

#include "broker/protocol/records/consumer_protocol_assignment.hpp"
#include "broker/protocol/records/consumer_protocol_subscription.hpp"

namespace weir::broker::protocol {

// Nothing if the bytes are damaged. A later version than the known ones begins like the newest.
template <class Message>
std::optional<Message> read_versioned(base::bytes_view data) {
    auto copy = base::to_bytes(data);
    reader in(copy);
    const auto version = in.get_int16();
    if (in.failed() || version < Message::min_version) return std::nullopt;
    auto message = Message::decode(in, std::min(version, Message::max_version));
    if (!message) return std::nullopt;
    return std::move(*message);
}

template <class Message>
base::bytes write_versioned(const Message& message, std::int16_t version) {
    writer out;
    out.put_int16(version);
    message.encode(out, version);
    return std::move(out).take_bytes();
}

}  // namespace weir::broker::protocol
