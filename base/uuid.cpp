#include "base/uuid.hpp"

#include <array>

#include "base/bytes.hpp"
#include "base/endian.hpp"
#include "base/text/base64.hpp"

namespace weir::base {
namespace {

constexpr std::size_t text_size = 22;  // without the padding

}  // namespace

std::string uuid::to_text() const {
    std::array<std::byte, 16> bytes{};
    store_be(bytes.data(), high);
    store_be(bytes.data() + 8, low);
    return to_base64(as_text(bytes), base64_alphabet::url).substr(0, text_size);
}

std::optional<uuid> uuid::from_text(std::string_view text) {
    if (text.size() != text_size) return std::nullopt;
    std::array<char, 18> bytes{};
    read_base64(std::string(text) + "==", bytes.data(), base64_alphabet::url);
    const auto* words = as_bytes({bytes.data(), bytes.size()}).data();
    const uuid id{.high = load_be<std::uint64_t>(words), .low = load_be<std::uint64_t>(words + 8)};
    // The comparison rejects invalid letters, and bits beyond the 128th.
    return id.to_text() == text ? std::optional(id) : std::nullopt;
}

uuid uuid::from_random(std::uint64_t high, std::uint64_t low) {
    constexpr std::uint64_t version_mask = 0xf000;
    constexpr std::uint64_t variant_mask = 0xc000000000000000;
    return {.high = (high & ~version_mask) | 0x4000,
            .low = (low & ~variant_mask) | 0x8000000000000000};
}

}  // namespace weir::base
