#include "connectors/postgres/sink/reduction.hpp"

#include <algorithm>
#include <string>
#include <unordered_map>
#include <utility>

namespace weir::connectors::postgres {
namespace {

class batch_reducer {
  public:
    batch_reducer(std::span<const row_write> writes, const reduction_rules& rules,
                  connect::data::arena& memory)
        : writes_(writes), rules_(rules), memory_(memory) {}

    reduced_batch run() {
        out_.previous.assign(writes_.size(), none);
        out_.changes.reserve(writes_.size());
        by_identity_.reserve(writes_.size());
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

    // The change with this key, or without a key the latest one with these cells.
    std::size_t& slot_of(sink_row row) {
        identity_.clear();
        const auto add = [&](const sink_cell& cell) {
            // Postgres's text has no NUL.
            identity_.append(cell.text()).append({'\0', static_cast<char>(cell.is)});
        };
        for (const auto column : rules_.key)
            add(row[column]);
        if (rules_.key.empty()) std::ranges::for_each(row, add);
        return by_identity_.try_emplace(memory_.copy(identity_), none).first->second;
    }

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
        if (write.after.empty()) return store(slot_of(write.before), {.place = write.before});
        auto& slot = slot_of(write.after);
        auto& from = write.before.empty() ? slot : slot_of(write.before);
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
            auto& equal = slot_of(write.before);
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
        if (!write.after.empty()) next_equal_[change] = std::exchange(slot_of(write.after), change);
    }

    std::span<const row_write> writes_;
    const reduction_rules& rules_;
    connect::data::arena& memory_;
    reduced_batch out_;
    std::unordered_map<std::string_view, std::size_t> by_identity_;
    std::vector<std::size_t> next_equal_;  // by change: a stack of the equal rows without a key
    std::string identity_;
};

}  // namespace

bool has_unchanged(sink_row row) {
    return std::ranges::find(row, cell_state::unchanged, &sink_cell::is) != row.end();
}

reduced_batch reduce_writes(std::span<const row_write> writes, const reduction_rules& rules,
                            connect::data::arena& memory) {
    return batch_reducer(writes, rules, memory).run();
}

}  // namespace weir::connectors::postgres
