// change_buffer: a hash table of changed cells, each with its original and its current value. Pure.
#pragma once

#include "connect/data/arena.hpp"
#include "connect/worker/state/changelog.hpp"

namespace weir::connect::state {

// The key and the original value follow it in memory. A size of -1 means that the cell is absent.
struct cell_change {
    char* bytes = nullptr;
    std::int16_t size = -1;
    std::int16_t capacity = 0;
    std::uint16_t key_size = 0;
    std::int16_t original_size = -1;
    bool differs = false;     // from the original
    bool is_pending = false;  // the file may have another value
    bool is_written = false;  // the file may have lost the original

    std::string_view key() const { return {reinterpret_cast<const char*>(this + 1), key_size}; }
    optional_bytes original() const { return view(key().data() + key_size, original_size); }
    optional_bytes value() const { return view(bytes, size); }

  private:
    static optional_bytes view(const char* start, std::int16_t count) {
        if (count < 0) return std::nullopt;
        return std::string_view(start, static_cast<std::size_t>(count));
    }
};

using change_list = std::vector<cell_change*>;

void sort_by_key(change_list& changes);

// For a loop over a sorted list, whose changes are scattered in memory.
inline cell_change* at_with_prefetch(const change_list& changes, std::size_t index) {
    if (index + 4 < changes.size()) {
        const auto* ahead = reinterpret_cast<const char*>(changes[index + 4]);
        __builtin_prefetch(ahead);
        __builtin_prefetch(ahead + 64);
    }
    return changes[index];
}

class change_buffer {
  public:
    explicit change_buffer(std::size_t bytes_max) : bytes_max_(bytes_max) { clear(); }

    cell_change* find(std::string_view key);
    // Only for the key that the last find() missed. set() must follow.
    cell_change* add(std::string_view key, optional_bytes original);
    void set(cell_change& change, optional_bytes value);
    void clear();

    // In the order in which they were added.
    const change_list& changes() const { return changes_; }
    bool has_differences() const { return differences_ > 0; }
    bool is_full() const;

  private:
    struct slot {
        std::uint32_t hash = 0;
        std::uint32_t number = 0;  // index in changes_ plus one; 0: free
    };
    void place(slot entry);

    std::size_t bytes_max_;
    data::arena memory_;
    change_list changes_;
    std::vector<slot> slots_;  // a power of two; at most half are used
    std::uint32_t sought_hash_ = 0;
    std::int64_t differences_ = 0;
};

}  // namespace weir::connect::state
