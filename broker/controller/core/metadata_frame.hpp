// metadata_frame: how a record of the metadata log is framed in the value of a Kafka record:
// unsigned varints frame version (1), api key, version; then the body (KIP-631). Pure.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <variant>

#include "broker/protocol/wire.hpp"

namespace weir::broker::controller {

inline constexpr std::uint32_t frame_version = 1;

template <class Any>
using decoded = std::expected<Any, std::string>;

struct frame {
    std::uint32_t key = 0;
    std::uint32_t version = 0;
};

inline std::expected<frame, std::string> read_frame(protocol::reader& from) {
    const auto known = from.get_unsigned_varint();
    const frame found{.key = from.get_unsigned_varint(), .version = from.get_unsigned_varint()};
    if (from.failed() || known != frame_version) {
        return std::unexpected("metadata record has an unknown frame");
    }
    return found;
}

template <class Record, class Any>
decoded<Any> decode_as(protocol::reader& body, std::uint32_t version) {
    const auto supported = static_cast<std::int16_t>(version);
    if (version > static_cast<std::uint32_t>(Record::max_version)) {
        return std::unexpected(
            fmt::format("metadata record type {} has version {}, but this Weir supports only "
                        "versions up to {}; use the newer program that wrote it",
                        Record::message_key, version, Record::max_version));
    }
    auto record = Record::decode(body, supported);
    if (!record || body.left() > 0) {
        return std::unexpected(
            fmt::format("metadata record type {} is damaged", Record::message_key));
    }
    return std::move(*record);
}

// Tries each alternative of the variant until one has the key; nothing when none has.
template <class Any, std::size_t index = 0>
std::optional<decoded<Any>> decode_by_key(const frame& of, protocol::reader& body) {
    if constexpr (index == std::variant_size_v<Any>) {
        return std::nullopt;
    } else {
        using record = std::variant_alternative_t<index, Any>;
        if (of.key == static_cast<std::uint32_t>(record::message_key))
            return decode_as<record, Any>(body, of.version);
        return decode_by_key<Any, index + 1>(of, body);
    }
}

inline std::unexpected<std::string> unknown_type(const frame& of) {
    return std::unexpected(fmt::format(
        "metadata record type {} is unknown; use the newer program that wrote it", of.key));
}

}  // namespace weir::broker::controller
