// write_buffer: the writes that wait for a table's next files. Pure.
#pragma once

#include "connectors/iceberg/rows/key_index.hpp"

namespace weir::connectors::iceberg {

using connect::cdc::row_write;

struct write_buffer {
    data::arena memory;  // has the cells
    std::vector<row_write> keyed;
    std::vector<row_write> keyless;
    // The last write is the delete of a key change, whose create follows.
    bool awaits_create = false;

    bool empty() const { return keyed.empty() && keyless.empty(); }
    // Includes what reducing and indexing them will take.
    std::size_t bytes() const {
        constexpr std::size_t write_bytes = 300;
        return memory.used_bytes() + (keyed.size() + keyless.size()) * write_bytes;
    }

    // Whether the key has a row after these writes; nothing if they do not concern it.
    std::optional<bool> has_row(const key_hash& key, const row_identity& identity) {
        for (; known_count_ < keyed.size(); ++known_count_) {
            const auto& each = keyed[known_count_];
            if (!each.before.empty()) known_[identity.hash_of(each.before)] = false;
            if (!each.after.empty()) known_[identity.hash_of(each.after)] = true;
        }
        const auto found = known_.find(key);
        return found == known_.end() ? std::nullopt : std::optional(found->second);
    }
    // Removes the delete that awaits its create, and returns its row. has_row() has not seen it.
    sink_row take_last_delete() {
        const auto row = keyed.back().before;
        keyed.pop_back();
        return row;
    }

  private:
    // Only a write that lacks values needs them.
    std::unordered_map<key_hash, bool, key_hash::hasher> known_;
    std::size_t known_count_ = 0;
};

}  // namespace weir::connectors::iceberg
