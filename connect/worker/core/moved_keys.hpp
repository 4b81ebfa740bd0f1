// moved_keys: the rows of a table whose records are in several partitions, because the topic has
// gained partitions. Only the partition with a row's newest record counts. Pure.
#pragma once

#include <string_view>
#include <unordered_map>

#include "connect/worker/core/cut_format.hpp"

namespace weir::connect::worker::core {

struct keyed_change {
    std::string_view key;
    std::int32_t partition = 0;
    record_order order = {};
    bool is_insert = false;
};

class moved_keys {
  public:
    void add(const keyed_change& change);
    bool contains(std::string_view key) const;
    // Whether the changes of the key that were added for this partition are outdated.
    bool is_outdated(std::string_view key, std::int32_t partition) const;

  private:
    struct entry {
        record_order newest;
        std::int32_t partition = 0;  // of the newest change
        bool has_moved = false;
        // Inserts alone may be events that share a key, and none of them replaces another.
        bool has_only_inserts = true;
    };

    std::unordered_map<std::size_t, entry> keys_;  // by hash
};

}  // namespace weir::connect::worker::core
