// bytes: reads and writes the integers of MySQL's protocol. Pure.
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

namespace weir::connectors::mysql {

// A read beyond the end returns zero or nothing, and sets has_failed().
class byte_reader {
  public:
    explicit byte_reader(std::string_view bytes) : rest_(bytes) {}

    std::string_view take(std::uint64_t size) {
        if (size > rest_.size()) {
            fail();
            return {};
        }
        const auto out = rest_.substr(0, size);
        rest_.remove_prefix(size);
        return out;
    }
    // These take up to 8 bytes. Inlining makes the size a constant.
    [[gnu::always_inline]] std::uint64_t little(std::size_t size) {
        std::uint64_t out = 0;
        if (size > rest_.size()) {
            fail();
            return out;
        }
        static_assert(std::endian::native == std::endian::little);
        if (size > 0) std::memcpy(&out, rest_.data(), std::min(size, sizeof out));
        rest_.remove_prefix(size);
        return out;
    }
    std::uint64_t big(std::size_t size) {
        std::uint64_t out = 0;
        for (const char each : take(size))
            out = out << 8U | static_cast<unsigned char>(each);
        return out;
    }
    std::uint8_t byte() { return static_cast<std::uint8_t>(little(1)); }
    // The protocol's length-encoded integer.
    std::uint64_t packed() {
        const auto first = byte();
        if (first == 251 || first == 255) fail();
        return first < 251 ? first : little(first == 252 ? 2 : first == 253 ? 3 : 8);
    }
    std::string_view packed_text() { return take(packed()); }

    std::string_view rest() const { return rest_; }
    bool at_end() const { return rest_.empty(); }
    bool has_failed() const { return has_failed_; }
    void fail() {
        has_failed_ = true;
        rest_ = {};
    }

  private:
    std::string_view rest_;
    bool has_failed_ = false;
};

// Counts from the lowest bit of the first byte.
inline bool has_bit(std::string_view bitmap, std::size_t index) {
    return index / 8 < bitmap.size() &&
           (static_cast<unsigned char>(bitmap[index / 8]) >> index % 8 & 1U) != 0;
}

inline void append_little(std::string& out, std::uint64_t number, std::size_t size) {
    for (; size > 0; --size, number >>= 8U)
        out += static_cast<char>(number);
}

}  // namespace weir::connectors::mysql
