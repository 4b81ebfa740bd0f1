// terminal: the characters that a terminal obeys instead of showing them. Pure.
#pragma once

#include <cstdint>

namespace weir::base {

constexpr bool steers_terminal(std::uint32_t code) {
    const bool is_control = code < 0x20 || (code >= 0x7f && code < 0xa0);
    // These change the direction of the text that follows.
    return is_control || (code >= 0x202a && code <= 0x202e) || (code >= 0x2066 && code <= 0x2069);
}

}  // namespace weir::base
