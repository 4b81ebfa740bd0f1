#include "connectors/postgres/source/stream/key_collisions.hpp"

#include <functional>
#include <optional>

namespace weir::connectors::postgres {
namespace {

// Beyond this many keys, a collision is assumed.
constexpr std::size_t taken_keys_max = 1 << 18;

std::optional<std::size_t> hash_of_key(const row_change& change, std::span<const cell> row) {
    if (row.empty()) return std::nullopt;
    std::size_t out = change.of->id;
    for (const auto index : change.of->key) {
        const bool is_same = row[index].is == cell::kind::unchanged && !change.before.empty();
        out = out * 31 + std::hash<std::string_view>()((is_same ? change.before : row)[index].data);
    }
    return out;
}

}  // namespace

void key_collisions::see(const row_change& change) {
    const auto before = hash_of_key(change, change.before);
    const auto after = hash_of_key(change, change.after);
    if (before == after || (change.op == operation::update && !before)) return;
    const bool is_full = taken_.size() >= taken_keys_max;
    if (before && (is_full || taken_.contains(*before)))
        tables_.insert(change.of->schema + "." + change.of->table);
    if (after && !is_full) taken_.insert(*after);
}

}  // namespace weir::connectors::postgres
