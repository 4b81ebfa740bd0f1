#include "transforms/views/operators/waiting_rows.hpp"

namespace weir::transforms::views {
namespace {

std::size_t entry_bytes(std::string_view row) {
    constexpr std::size_t node_bytes = 96;
    return node_bytes + row.size();
}

}  // namespace

std::int64_t waiting_rows::absorb(std::int64_t weight) {
    row_.clear();
    in_.append_row(columns_, row_);
    in_.append_doubt(row_);
    const auto place = weights_.lower_bound(row_);
    if (place == weights_.end() || place->first != row_) {
        if (weight < 0 || in_.waiting_bytes >= in_.cache_bytes_max) return weight;
        weights_.emplace_hint(place, row_, weight);
        in_.waiting_bytes += entry_bytes(row_);
        return 0;
    }
    const auto sum = place->second += weight;
    if (sum > 0) return 0;
    weights_.erase(place);
    in_.waiting_bytes -= entry_bytes(row_);
    return sum;
}

std::int64_t waiting_rows::take_first() {
    if (weights_.empty()) return 0;
    const auto first = weights_.extract(weights_.begin());
    in_.waiting_bytes -= entry_bytes(first.key());
    in_.doubt = {};
    in_.read_row(columns_, in_.memory.copy(first.key()));
    return first.mapped();
}

}  // namespace weir::transforms::views
