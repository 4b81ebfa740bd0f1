#include "connect/cdc/reduction.hpp"

#include <algorithm>
#include <bit>
#include <functional>
#include <utility>

namespace weir::connect::cdc {
namespace {

// A number for each row, by its key or, without a key, by all its cells. References stay valid.
class row_index {
  public:
    row_index(std::span<const std::size_t> key, std::size_t rows_max)
        : key_(key), places_(std::bit_ceil(2 * rows_max + 1)) {
        entries_.reserve(rows_max);
    }

    // reduced_batch::none for a new row.
    std::size_t& operator[](sink_row row) {
        const auto hash = hash_of(row);
        for (auto at = hash;; ++at) {
            auto& place = places_[at & (places_.size() - 1)];
            if (place == 0) {
                place = static_cast<std::uint32_t>(entries_.size() + 1);
                return entries_.emplace_back(row, hash, reduced_batch::none).number;
            }
            auto& known = entries_[place - 1];
            if (known.hash == hash && is_same(known.row, row)) return known.number;
        }
    }

  private:
    struct entry {
        sink_row row;
        std::size_t hash;
        std::size_t number;
    };

    std::size_t size_of(sink_row row) const { return key_.empty() ? row.size() : key_.size(); }
    const sink_cell& cell_of(sink_row row, std::size_t index) const {
        return row[key_.empty() ? index : key_[index]];
    }
    std::size_t hash_of(sink_row row) const {
        std::size_t out = 0;
        for (std::size_t index = 0; index < size_of(row); ++index) {
            const auto& cell = cell_of(row, index);
            out = out * 1'000'003 + std::hash<std::string_view>()(cell.text()) +
                  static_cast<std::size_t>(cell.is);
        }
        return out;
    }
    bool is_same(sink_row left, sink_row right) const {
        if (size_of(left) != size_of(right)) return false;
        for (std::size_t index = 0; index < size_of(left); ++index) {
            const auto& ours = cell_of(left, index);
            const auto& theirs = cell_of(right, index);
            if (ours.is != theirs.is || ours.text() != theirs.text()) return false;
        }
        return true;
    }

    std::span<const std::size_t> key_;
    std::vector<std::uint32_t> places_;  // an index into entries_ plus 1, or 0
    std::vector<entry> entries_;
};

class batch_reducer {
  public:
    batch_reducer(std::span<const row_write> writes, const reduction_rules& rules,
                  data::arena& memory)
        : writes_(writes), rules_(rules), memory_(memory), slots_(rules.key, 2 * writes.size()) {}

    reduced_batch run() {
        out_.previous.assign(writes_.size(), none);
        out_.changes.reserve(writes_.size());
        for (std::size_t index = 0; index < writes_.size(); ++index) {
            if (rules_.key.empty())
                add_keyless(index);
            else
                add_keyed(index);
        }
        return std::move(out_);
    }

  private:
    static constexpr auto none = reduced_batch::none;

    sink_row laid_over(const row_write& write, sink_row earlier) {
        if (std::ranges::none_of(write.after, &sink_cell::is_kept)) return write.after;
        const auto out = memory_.take_array<sink_cell>(earlier.size());
        for (std::size_t column = 0; column < out.size(); ++column)
            out[column] = write.after[column].is_kept() ? earlier[column] : write.after[column];
        return out;
    }

    void store(std::size_t& slot, net_change change) {
        if (slot == none) {
            slot = out_.changes.size();
            out_.changes.push_back(change);
        } else {
            change.is_fresh = out_.changes[slot].is_fresh;
            out_.changes[slot] = change;
        }
    }

    void add_keyed(std::size_t index) {
        const auto& write = writes_[index];
        if (write.after.empty()) return store(slots_[write.before], {.place = write.before});
        auto& slot = slots_[write.after];
        auto& from = write.before.empty() ? slot : slots_[write.before];
        const bool moves = &from != &slot;
        net_change change{.place = write.after,
                          .origin = moves ? write.before : write.after,
                          .after = write.after,
                          .last_write = index,
                          .is_fresh = write.is_fresh && !moves,
                          .is_moved = moves};
        if (from != none && out_.changes[from].after.empty()) {
            if (rules_.updates_only) return;
            if (has_unchanged(write.after)) return out_.orphans.push_back(index);
            // Nothing of the deleted row may remain.
            change.origin = {};
            change.is_moved = std::ranges::any_of(write.after, &sink_cell::is_kept);
        } else if (from != none) {
            const auto& earlier = out_.changes[from];
            change.origin = earlier.origin;
            change.after = laid_over(write, earlier.after);
            change.is_moved = moves || earlier.is_moved;
            out_.previous[index] = earlier.last_write;
        }
        if (moves && !write.keeps_before) store(from, {.place = write.before});
        store(slot, change);
    }

    void add_keyless(std::size_t index) {
        const auto& write = writes_[index];
        auto change = none;
        if (!write.before.empty()) {
            auto& equal = slots_[write.before];
            change = equal;
            if (equal != none) equal = next_equal_[equal];
        }
        if (change == none) {
            change = out_.changes.size();
            out_.changes.push_back({.origin = write.before});
            next_equal_.push_back(none);
        }
        out_.changes[change].after = write.after;
        out_.changes[change].last_write = index;
        if (!write.after.empty()) next_equal_[change] = std::exchange(slots_[write.after], change);
    }

    std::span<const row_write> writes_;
    const reduction_rules& rules_;
    data::arena& memory_;
    reduced_batch out_;
    row_index slots_;  // the change with a key, or without a key the latest one with these cells
    std::vector<std::size_t> next_equal_;  // by change: a stack of the equal rows without a key
};

}  // namespace

bool has_unchanged(sink_row row) {
    return std::ranges::find(row, cell_state::unchanged, &sink_cell::is) != row.end();
}

reduced_batch reduce_writes(std::span<const row_write> writes, const reduction_rules& rules,
                            data::arena& memory) {
    return batch_reducer(writes, rules, memory).run();
}

}  // namespace weir::connect::cdc
