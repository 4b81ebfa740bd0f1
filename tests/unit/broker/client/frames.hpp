// frames: frames as the bytes that go over the network.
#pragma once

#include "broker/protocol/messages/api_keys.hpp"
#include "broker/protocol/wire.hpp"
#include "tests/support/whole_frame.hpp"

namespace weir::test {

// An answer without its size in front.
template <class Response>
base::bytes answer_frame(const Response& what, std::int16_t version, std::int32_t correlation) {
    broker::protocol::writer out;
    out.put_int32(correlation);
    const auto key = static_cast<broker::protocol::api_key>(Response::message_key);
    if (broker::protocol::response_header_version(key, version) >= 1) out.put_unsigned_varint(0);
    what.encode(out, version);
    return whole_of(out);
}

}  // namespace weir::test
