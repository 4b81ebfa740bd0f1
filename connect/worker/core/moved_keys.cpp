#include "connect/worker/core/moved_keys.hpp"

namespace weir::connect::worker::core {

void moved_keys::add(const keyed_change& change) {
    const auto hash = std::hash<std::string_view>()(change.key);
    auto& known = keys_.try_emplace(hash, entry{change.order, change.partition}).first->second;
    known.has_moved |= known.partition != change.partition;
    known.has_only_inserts &= change.is_insert;
    if (change.order <= known.newest) return;
    known.newest = change.order;
    known.partition = change.partition;
}

bool moved_keys::contains(std::string_view key) const {
    return keys_.contains(std::hash<std::string_view>()(key));
}

bool moved_keys::is_outdated(std::string_view key, std::int32_t partition) const {
    const auto found = keys_.find(std::hash<std::string_view>()(key));
    if (found == keys_.end()) return false;
    const auto& known = found->second;
    if (!known.has_moved || known.has_only_inserts || known.newest == record_order()) return false;
    return known.partition != partition;
}

}  // namespace weir::connect::worker::core
