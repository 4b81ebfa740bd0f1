// Varints in strings: seven bits a byte, lowest first; the high bit says that more bytes follow.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace weir::base {

inline void append_varint(std::uint64_t value, std::string& to) {
    for (; value >= 0x80; value >>= 7)
        to += static_cast<char>(value | 0x80);
    to += static_cast<char>(value);
}

// Removes it from `rest`. Nothing if it is cut off or longer than ten bytes.
inline std::optional<std::uint64_t> take_varint(std::string_view& rest) {
    std::uint64_t out = 0;
    for (unsigned shift = 0; !rest.empty() && shift < 64; shift += 7) {
        const auto byte = static_cast<unsigned char>(rest.front());
        rest.remove_prefix(1);
        out |= std::uint64_t{byte & 0x7fU} << shift;
        if (byte < 0x80) return out;
    }
    return std::nullopt;
}

// 0, -1, 1, -2 become 0, 1, 2, 3.
constexpr std::uint64_t to_zigzag(std::int64_t value) {
    return (static_cast<std::uint64_t>(value) << 1) ^ static_cast<std::uint64_t>(value >> 63);
}
constexpr std::int64_t from_zigzag(std::uint64_t value) {
    return static_cast<std::int64_t>((value >> 1) ^ (0 - (value & 1)));
}

}  // namespace weir::base
