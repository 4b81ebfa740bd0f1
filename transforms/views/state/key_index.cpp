#include "transforms/views/state/key_index.hpp"

#include <algorithm>
#include <bit>
#include <utility>

namespace weir::transforms::views {

std::size_t key_index::insert(std::string_view key) {
    if (keys_.size() * 2 >= buckets_.size()) grow();
    const auto hash = static_cast<std::uint32_t>(std::hash<std::string_view>()(key));
    for (std::size_t place = hash;; ++place) {
        auto& each = buckets_[place & (buckets_.size() - 1)];
        if (each.number == 0) {
            keys_.push_back(memory_.copy(key));
            each = {hash, static_cast<std::uint32_t>(keys_.size())};
            return keys_.size() - 1;
        }
        if (each.hash == hash && keys_[each.number - 1] == key) return each.number - 1;
    }
}

void key_index::grow() {
    const auto size = std::max<std::size_t>(buckets_.size() * 2, 16);
    for (const auto& each : std::exchange(buckets_, std::vector<bucket>(size))) {
        if (each.number == 0) continue;
        std::size_t place = each.hash;
        while (buckets_[place & (size - 1)].number != 0)
            ++place;
        buckets_[place & (size - 1)] = each;
    }
}

// The next step is likely to have as many keys as this one.
void key_index::clear() {
    if (keys_.empty()) return;
    buckets_.assign(std::bit_ceil(keys_.size() * 2), {});
    keys_.clear();
    memory_.clear(memory_.used_bytes() + (std::size_t{1} << 20));
}

}  // namespace weir::transforms::views
