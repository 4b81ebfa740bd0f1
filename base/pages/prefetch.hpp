// prefetch: asks the processor to load memory that will be read soon.
#pragma once

#include <cstddef>

namespace weir::base {

inline void prefetch(const void* data, std::size_t size) {
    constexpr std::size_t line_bytes = 64;
    for (std::size_t at = 0; at < size; at += line_bytes)
        __builtin_prefetch(static_cast<const char*>(data) + at);
}

}  // namespace weir::base
