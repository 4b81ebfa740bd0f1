// discard: returns the pages of a buffer to the system.
#pragma once

#include <sys/mman.h>

#include <cstddef>
#include <memory>

namespace weir::base {

// The content of the block is lost. Freeing it would not do: the C library keeps freed pages
// resident, in a separate heap for every few threads.
inline void discard_pages(void* block, std::size_t bytes) {
    constexpr std::size_t page_bytes_max = std::size_t{64} << 10;
    if (bytes < 2 * page_bytes_max) return;
    std::align(page_bytes_max, page_bytes_max, block, bytes);
    (void)::madvise(block, bytes - bytes % page_bytes_max, MADV_DONTNEED);
}

}  // namespace weir::base
