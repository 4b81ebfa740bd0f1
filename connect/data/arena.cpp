#include "connect/data/arena.hpp"

#include <algorithm>

namespace weir::connect::data {
namespace {
constexpr std::size_t block_bytes = std::size_t{64} << 10;
}

// A block comes from new, so its beginning has any alignment.
void* arena::take_from_next_block(std::size_t size) {
    used_before_ += used_;
    if (current_ < blocks_.size()) ++current_;
    while (current_ < blocks_.size() && blocks_[current_].size < size)
        ++current_;
    if (current_ == blocks_.size()) {
        // Blocks double in size up to a limit, so a large batch needs few of them.
        const auto grown =
            blocks_.empty() ? block_bytes : std::min(blocks_.back().size * 2, block_bytes * 64);
        const auto bytes = std::max(size, grown);
        blocks_.push_back({.memory = std::make_unique_for_overwrite<char[]>(bytes), .size = bytes});
        size_bytes_ += bytes;
    }
    used_ = size;
    return blocks_[current_].memory.get();
}

void arena::clear(std::size_t kept_bytes) {
    current_ = 0;
    used_ = 0;
    used_before_ = 0;
    while (!blocks_.empty() && size_bytes_ > kept_bytes) {
        size_bytes_ -= blocks_.back().size;
        blocks_.pop_back();
    }
}

}  // namespace weir::connect::data
