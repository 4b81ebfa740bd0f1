// sorted_rows: rows in partitions, which can be read in both directions. The store reads only
// forwards, so each row has a second key with inverted bytes. ../FORMAT.md specifies both. Pure.
#pragma once

#include "transforms/views/state/key_range.hpp"

namespace weir::transforms::views {

// The lengths of the leading parts of a row's key.
struct key_parts {
    std::size_t head = 0;  // up to the direction
    std::size_t partition = 0;
    std::size_t peers = 0;
    std::size_t ties = 0;  // the row and the number of its copy follow
};

// Views an entry.
struct sorted_row {
    std::string_view key;
    key_parts parts;
    std::string_view content = {};  // the owner's

    std::string_view partition() const { return key.substr(0, parts.partition); }
    std::string_view peers() const { return key.substr(0, parts.peers); }
    std::string_view row(bool& is_damaged) const;
};

class sorted_rows {
  public:
    static constexpr char forwards = 0;

    sorted_rows(connect::data::state_store& store, bool& is_damaged)
        : store_(store), is_damaged_(is_damaged) {}

    // `key` ends with the row as bytes. Both append the number of a copy to it: add() that of a
    // further copy, which has no content, and remove() that of the last, whose content it returns.
    void add(std::string& key, const key_parts& parts);
    std::string remove(std::string& key, const key_parts& parts);
    void write(const sorted_row& row);
    sorted_row read(const connect::data::state_entry& entry) const;
    void erase_partition(const sorted_row& of);

    // Reads forwards from `first` to the end of the partition.
    class cursor {
      public:
        explicit cursor(sorted_rows& of) : rows_(of), scan_(of.store_) {}
        void start(key_range range, std::int64_t first_index = 0);
        void next();

        std::optional<sorted_row> row;
        std::int64_t index = 0;

      private:
        sorted_rows& rows_;
        range_scan scan_;
    };

    // Reads the keys before a position, which need not have a row.
    class reverse_cursor {
      public:
        reverse_cursor(sorted_rows& of, const sorted_row& from);
        // False at the start of the partition; `key` then stays.
        bool next();
        // Valid until the next call of the store.
        sorted_row row();

        std::string key;

      private:
        sorted_rows& rows_;
        key_parts parts_;
        range_scan scan_;
    };

  private:
    std::int64_t count_copies(const std::string& key, const key_parts& parts);

    connect::data::state_store& store_;
    bool& is_damaged_;
    std::string bytes_;
};

}  // namespace weir::transforms::views
