#include "connect/worker/state/change_buffer.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "connect/data/key_order.hpp"

namespace weir::connect::state {

void sort_by_key(change_list& changes) {
    if (changes.size() < 2) return;
    std::vector<std::string_view> keys(changes.size());
    std::ranges::transform(changes, keys.begin(), &cell_change::key);
    if (std::ranges::is_sorted(keys)) return;
    const auto unsorted = changes;
    std::ranges::transform(data::key_order(keys), changes.begin(),
                           [&](std::uint32_t index) { return unsorted[index]; });
}

cell_change* change_buffer::find(std::string_view key) {
    sought_hash_ = static_cast<std::uint32_t>(std::hash<std::string_view>()(key));
    const auto mask = slots_.size() - 1;
    for (auto at = sought_hash_ & mask; slots_[at].number != 0; at = (at + 1) & mask) {
        if (slots_[at].hash != sought_hash_) continue;
        auto* change = changes_[slots_[at].number - 1];
        if (change->key() == key) return change;
    }
    return nullptr;
}

void change_buffer::place(slot entry) {
    const auto mask = slots_.size() - 1;
    auto at = entry.hash & mask;
    while (slots_[at].number != 0)
        at = (at + 1) & mask;
    slots_[at] = entry;
}

cell_change* change_buffer::add(std::string_view key, optional_bytes original) {
    if (changes_.size() * 2 >= slots_.size()) {
        for (const auto entry : std::exchange(slots_, std::vector<slot>(slots_.size() * 2))) {
            if (entry.number != 0) place(entry);
        }
    }
    const auto kept = original.value_or("");
    const auto size = sizeof(cell_change) + key.size() + kept.size();
    auto* change = new (memory_.take(size, alignof(cell_change))) cell_change;
    change->key_size = static_cast<std::uint16_t>(key.size());
    if (original) change->original_size = static_cast<std::int16_t>(kept.size());
    auto* after = reinterpret_cast<char*>(change + 1);
    after += key.copy(after, key.size());
    change->bytes = after + kept.copy(after, kept.size());
    changes_.push_back(change);
    place({sought_hash_, static_cast<std::uint32_t>(changes_.size())});
    return change;
}

void change_buffer::set(cell_change& change, optional_bytes value) {
    change.size = static_cast<std::int16_t>(value ? std::ssize(*value) : -1);
    if (change.size > change.capacity) {
        change.capacity = std::max(change.size, static_cast<std::int16_t>(change.capacity * 2));
        change.bytes = memory_.take_text(static_cast<std::size_t>(change.capacity));
    }
    if (value) value->copy(change.bytes, value->size());
    if (change.differs) --differences_;
    change.differs = value != change.original();
    if (change.differs) ++differences_;
}

bool change_buffer::is_full() const {
    constexpr std::size_t index_bytes = 48;  // of a change: its slots and its places in lists
    return memory_.used_bytes() + changes_.size() * index_bytes >= bytes_max_;
}

// The next transaction is probably about as large as this one.
void change_buffer::clear() {
    slots_.assign(std::bit_ceil(changes_.size() * 2 + 16), {});
    memory_.clear(2 * memory_.used_bytes() + (std::size_t{64} << 10));
    changes_.clear();
    differences_ = 0;
}

}  // namespace weir::connect::state
