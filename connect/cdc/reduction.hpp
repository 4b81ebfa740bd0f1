// reduction: reduces the writes of a batch for one table to one net change per row. Pure.
//
// Invariant: applying the net changes at once, each to the row that its `origin` identified before
// the batch, gives the table that the writes give one by one.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "connect/data/arena.hpp"

namespace weir::connect::cdc {

// The values are the letters of a row's layout, by which statements are chosen.
enum class cell_state : char {
    absent = '-',     // keeps its value; a new row gets the default
    unchanged = 'u',  // keeps its value, so the row must exist
    reset = 'd',      // gets the default
    null = 'n',
    text = 'v'
};

struct sink_cell {
    const char* data = nullptr;
    std::uint32_t size = 0;
    cell_state is = cell_state::absent;

    static sink_cell of(std::string_view text) {
        return {text.begin(), static_cast<std::uint32_t>(text.size()), cell_state::text};
    }
    std::string_view text() const { return {data, size}; }
    bool is_given() const { return is == cell_state::text || is == cell_state::null; }
    bool is_kept() const { return is == cell_state::absent || is == cell_state::unchanged; }
};

// One cell for each column of the target; empty: no row.
using sink_row = std::span<const sink_cell>;

bool has_unchanged(sink_row row);

struct row_write {
    // The row to delete or to move. Without a key, it also identifies the row to update.
    sink_row before = {};
    sink_row after = {};
    std::size_t record = 0;
    bool is_fresh = false;      // the target probably lacks the row
    bool keeps_before = false;  // a move leaves the old row in place
};

struct net_change {
    sink_row place;   // has the key
    sink_row origin;  // has the key of the stored row that supplies the kept cells
    sink_row after;   // empty: the row is deleted
    std::size_t last_write = 0;
    bool is_fresh = false;
    bool is_moved = false;
};

struct reduced_batch {
    static constexpr std::size_t none = SIZE_MAX;

    std::vector<net_change> changes;
    std::vector<std::size_t> previous;  // by write: the earlier write of the same row, or none
    std::vector<std::size_t> orphans;   // writes with unchanged cells, of a row that was deleted
};

struct reduction_rules {
    std::span<const std::size_t> key;  // columns; empty: rows are identified by all their cells
    bool updates_only = false;
};

reduced_batch reduce_writes(std::span<const row_write> writes, const reduction_rules& rules,
                            data::arena& memory);

}  // namespace weir::connect::cdc
