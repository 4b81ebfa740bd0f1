#include "connect/cdc/suspect.hpp"

#include <algorithm>

namespace weir::connect::cdc {

row_verdict suspect::observe(observation now) {
    const bool is_first = source_hashes_.empty();
    const bool is_at_rest = !is_first && now.source == last_.source && now.copy == last_.copy;
    copy_changed_ |= !is_first && now.copy != last_.copy;
    source_hashes_.push_back(now.source.hash);
    last_ = std::move(now);
    if (std::ranges::count(source_hashes_, last_.copy.hash) > 0) return row_verdict::equal;
    if (is_at_rest) return row_verdict::differs;
    if (source_hashes_.size() < observations_max) return row_verdict::open;
    // The source keeps changing the row. An absent row may have come and gone in between, and so
    // may one of several equal rows, but a row with a key would have a new version.
    const bool is_frozen = has_key_ && !copy_changed_ && last_.copy.count > 0;
    return is_frozen ? row_verdict::differs : row_verdict::undecided;
}

}  // namespace weir::connect::cdc
