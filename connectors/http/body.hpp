// body: the bodies of requests, each built once into one buffer. Pure.
//
// A body has as many of its request's records, from the front, as fit into a number of bytes; one
// at least. All of it counts: what stands between records, escapes, the actions of _bulk.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "connectors/http/bulk.hpp"
#include "connectors/http/loki.hpp"

namespace weir::connectors::http {

// Values one after the other.
struct joined_shape {
    std::string prefix;
    std::string separator;
    std::string suffix;
    std::string_view null_text = "null";  // of a record without a value
};

enum class body_kind : std::uint8_t { joined, bulk, loki };

struct body_shape {
    body_kind kind = body_kind::joined;
    joined_shape joined;
    bulk_shape bulk;
    loki_shape loki;
};

struct body_context {
    const body_shape& shape;
    const record_origins& origins;
    loki_streams& streams;
};

struct refused_record {
    std::uint32_t number = 0;
    std::string reason;
};

struct body_part {
    std::size_t taken = 0;                // so many from the front; the others did not fit
    std::vector<refused_record> refused;  // of these: they have no place in a body
};

// The records with these numbers, into `into`, which is emptied.
body_part build_body(std::span<const weir_record> records, std::span<const std::uint32_t> numbers,
                     const body_context& context, std::size_t bytes_max, std::string& into);

// About how many bytes a record takes, and those around all records.
std::size_t bytes_in_body(const weir_record& of, const body_shape& shape);
std::size_t bytes_around(const body_shape& shape);

// An idempotency key: the same records have the same key, other records another one.
// TOPIC-PARTITION-FIRST-LAST-HASH. Without `origins` (records.version 1), the hash covers only the
// offsets, and is left out if they are consecutive.
std::string idempotency_key(std::span<const weir_record> records,
                            std::span<const std::uint32_t> numbers, const record_origins* origins);

}  // namespace weir::connectors::http
