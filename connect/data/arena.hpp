// arena: a bump allocator for one batch of records. clear() frees everything and keeps the blocks
// for the next batch. Pure; one thread at a time.
#pragma once

#include <cstddef>
#include <cstring>
#include <memory>
#include <span>
#include <string_view>
#include <type_traits>
#include <vector>

namespace weir::connect::data {

class arena {
  public:
    arena() = default;
    arena(const arena&) = delete;
    arena& operator=(const arena&) = delete;
    arena(arena&&) = default;
    arena& operator=(arena&&) = default;

    // The memory is not initialised.
    void* take(std::size_t size, std::size_t alignment) {
        if (current_ < blocks_.size()) {
            const auto at = (used_ + alignment - 1) & ~(alignment - 1);
            const auto& in = blocks_[current_];
            if (at <= in.size && size <= in.size - at) {
                used_ = at + size;
                return in.memory.get() + at;
            }
        }
        return take_from_next_block(size);
    }
    char* take_text(std::size_t size) { return static_cast<char*>(take(size, 1)); }
    template <class T>
    std::span<T> take_array(std::size_t count) {
        static_assert(std::is_trivially_copyable_v<T> && std::is_trivially_destructible_v<T>);
        return {static_cast<T*>(take(count * sizeof(T), alignof(T))), count};
    }
    std::string_view copy(std::string_view text) {
        if (text.empty()) return "";
        auto* to = take_text(text.size());
        std::memcpy(to, text.data(), text.size());
        return {to, text.size()};
    }
    // Frees the part of the latest allocation from `end` on.
    void shrink(const char* end) {
        used_ = static_cast<std::size_t>(end - blocks_[current_].memory.get());
    }

    // Frees what is allocated during its lifetime.
    class scope {
      public:
        explicit scope(arena& of)
            : of_(of), current_(of.current_), used_(of.used_), used_before_(of.used_before_) {}
        scope(const scope&) = delete;
        scope& operator=(const scope&) = delete;
        ~scope() {
            of_.current_ = current_;
            of_.used_ = used_;
            of_.used_before_ = used_before_;
        }

      private:
        arena& of_;
        std::size_t current_;
        std::size_t used_;
        std::size_t used_before_;
    };

    void clear(std::size_t kept_bytes = std::size_t{4} << 20);
    // Allocated since clear().
    std::size_t used_bytes() const { return used_before_ + used_; }
    // Of all blocks.
    std::size_t size_bytes() const { return size_bytes_; }

  private:
    struct block {
        std::unique_ptr<char[]> memory;
        std::size_t size = 0;
    };
    void* take_from_next_block(std::size_t size);

    std::vector<block> blocks_;
    std::size_t current_ = 0;
    std::size_t used_ = 0;         // of the current block
    std::size_t used_before_ = 0;  // of the blocks before it
    std::size_t size_bytes_ = 0;
};

}  // namespace weir::connect::data
