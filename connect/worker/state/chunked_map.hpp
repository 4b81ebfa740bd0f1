// chunked_map: keys and values of any length, stored as cells (FORMAT.md). Long keys form a trie of
// chunks, so the cost of an operation depends on its key's length, not on keys with the same
// prefix.
#pragma once

#include "connect/worker/state/logged_map.hpp"

namespace weir::connect::state {

class chunked_map {
  public:
    explicit chunked_map(logged_map& cells) : cells_(cells) {}

    // As in state_store.
    optional_bytes get(std::string_view key);
    std::optional<data::state_entry> seek(std::string_view key);
    std::optional<data::state_entry> next();
    // Puts or erases. Returns the size of the previous value.
    std::optional<std::size_t> write(std::string_view key, optional_bytes value);

  private:
    struct level {
        std::string link;    // key of the cell that leads here
        std::string prefix;  // of the keys of this level's cells
    };
    std::string_view prefix() const;
    void descend(std::string link);
    void locate(std::string_view key);
    void remove_empty_levels();
    void write_pieces(std::string_view value, std::size_t previous_size);
    optional_bytes read_pieces(std::string_view head);
    std::optional<data::state_entry> first_entry_from(std::optional<data::state_entry> cell);

    logged_map& cells_;
    std::vector<level> path_;
    std::string cell_key_;
    bool has_cursor_moved_ = false;  // a scan continues after cell_key_
    std::string long_key_;
    std::string long_value_;
};

}  // namespace weir::connect::state
