#include "transforms/smt/value_hash.hpp"

#include <array>
#include <bit>
#include <cmath>

#include "base/text/java_hash.hpp"

namespace weir::transforms::smt {
namespace {

std::uint32_t long_hash(std::uint64_t bits) {
    return static_cast<std::uint32_t>(bits ^ (bits >> 32U));
}

// Java's bytes are signed.
std::uint64_t sign_extended(char byte) {
    return static_cast<std::uint64_t>(std::int64_t{static_cast<std::int8_t>(byte)});
}

// BigDecimal: a polynomial over the 32-bit words of the magnitude, then sign and scale.
std::uint32_t decimal_hash(const data::value& value) {
    const auto bytes = data::text(value);
    const bool is_negative = !bytes.empty() && static_cast<std::int8_t>(bytes[0]) < 0;
    std::uint32_t hash = 0;
    std::uint32_t weight = 1;
    std::uint32_t carry = is_negative ? 1 : 0;
    for (std::size_t index = 0; index < bytes.size(); ++index) {
        const auto byte = static_cast<std::uint8_t>(bytes[bytes.size() - 1 - index]);
        carry += is_negative ? 255U - byte : byte;
        hash += ((carry & 255U) << (index % 4 * 8)) * weight;
        carry >>= 8U;
        if (index % 4 == 3) weight *= 31;
    }
    return 31 * (is_negative ? -hash : hash) + static_cast<std::uint32_t>(value.scale);
}

std::uint64_t avalanche(std::uint64_t hash) {
    for (const std::uint64_t factor : {0xff51afd7ed558ccdULL, 0xc4ceb9fe1a85ec53ULL})
        hash = (hash ^ (hash >> 33U)) * factor;
    return hash ^ (hash >> 33U);
}

// Debezium uses a draft of MurmurHash3 x64: the multipliers change with each block, and the bytes
// of an incomplete block are signed.
std::uint32_t draft_murmur3(std::string_view bytes) {
    constexpr std::uint64_t seed = 9001;
    std::uint64_t low = 0x9368e53c2f6af274ULL ^ seed;
    std::uint64_t high = 0x586dcd208f7cd3fdULL ^ seed;
    std::uint64_t low_factor = 0x87c37b91114253d5ULL;
    std::uint64_t high_factor = 0x4cf5ad432745937fULL;
    for (std::size_t at = 0; at < bytes.size(); at += 16) {
        const auto block = bytes.substr(at, 16);
        const std::uint64_t mask = block.size() == 16 ? 255 : UINT64_MAX;
        std::uint64_t words[2] = {};
        for (std::size_t index = 0; index < block.size(); ++index)
            words[index / 8] ^= (sign_extended(block[index]) & mask) << (index % 8 * 8);
        low = (low ^ (std::rotl(words[0] * low_factor, 23) * high_factor)) + high;
        high = (std::rotl(high, 41) ^ (std::rotl(words[1] * high_factor, 23) * low_factor)) + low;
        low = low * 3 + 0x52dce729;
        high = high * 3 + 0x38495ab5;
        low_factor = low_factor * 5 + 0x7b7d159c;
        high_factor = high_factor * 5 + 0x6bce6396;
    }
    high ^= bytes.size();
    low += high;
    return static_cast<std::uint32_t>((avalanche(low) + avalanche(high + low)) >> 32U);
}

}  // namespace

std::uint32_t java_hash_of(const data::value& value) {
    std::uint32_t hash = 1;
    switch (value.kind) {
        case WEIR_NULL:
            return 0;
        case WEIR_BOOLEAN:
            return value.of.integer != 0 ? 1231 : 1237;
        case WEIR_INT64:
        case WEIR_TIME:
        case WEIR_TIMESTAMP:
            return long_hash(static_cast<std::uint64_t>(value.of.integer));
        case WEIR_DATE:
            return long_hash(static_cast<std::uint64_t>(value.of.integer) * 86'400'000);
        case WEIR_FLOAT32:
            if (std::isnan(value.of.real)) return 0x7fc00000;
            return std::bit_cast<std::uint32_t>(static_cast<float>(value.of.real));
        case WEIR_FLOAT64:
            if (std::isnan(value.of.real)) return 0x7ff80000;
            return long_hash(std::bit_cast<std::uint64_t>(value.of.real));
        case WEIR_STRING:
        case WEIR_JSON:
            return base::java_hash(data::text(value));
        case WEIR_DECIMAL:
            return decimal_hash(value);
        case WEIR_BYTES:  // a ByteBuffer, which is hashed from its end
            for (auto index = value.count; index-- > 0;)
                hash = hash * 31 + static_cast<std::uint32_t>(sign_extended(value.of.data[index]));
            return hash;
        case WEIR_MAP:
            hash = 0;
            for (std::size_t index = 0; index < value.count * 2UL; index += 2)
                hash +=
                    java_hash_of(value.of.items[index]) ^ java_hash_of(value.of.items[index + 1]);
            return hash;
        case WEIR_ARRAY:
        case WEIR_STRUCT:
            for (const auto& each : data::items(value))
                hash = hash * 31 + java_hash_of(each);
            return hash;
        default:
            return static_cast<std::uint32_t>(value.of.integer);
    }
}

std::uint32_t murmur_hash_of(const data::value& value) {
    if (value.kind == WEIR_STRING) return draft_murmur3(data::text(value));
    const auto hash = java_hash_of(value);
    std::array<char, 4> bytes = {};
    for (std::size_t index = 0; index < bytes.size(); ++index)
        bytes[index] = static_cast<char>(hash >> (index * 8));
    return draft_murmur3({bytes.data(), bytes.size()});
}

}  // namespace weir::transforms::smt
