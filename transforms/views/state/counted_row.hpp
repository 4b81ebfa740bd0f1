// counted_row: how operators store a multiset of rows. The key is what the rows are found and
// ordered by, then the row itself; the value says how often the row is there. Pure.
#pragma once

#include "connect/data/state_store.hpp"

namespace weir::transforms::views {

struct counted_row {
    std::string_view key;
    std::size_t row_at = 0;  // within the key
    std::int64_t count = 0;
    std::int64_t note = 0;  // the operator's

    std::string_view row() const { return key.substr(row_at); }
};

// Views the entry.
counted_row read_counted(const connect::data::state_entry& entry, bool& is_damaged);
// Erases the row if its count is zero.
void write_counted(connect::data::state_store& store, const counted_row& row);
// Adds the count to the stored one, and replaces the note.
void add_counted(connect::data::state_store& store, counted_row row, bool& is_damaged);

}  // namespace weir::transforms::views
