#include "transforms/views/operators/spellings.hpp"

#include <algorithm>

#include "transforms/views/state/counted_row.hpp"
#include "transforms/views/state/key_range.hpp"

namespace weir::transforms::views {

bool has_spellings(sql::type is) {
    using enum sql::type_id;
    constexpr sql::type_id ids[] = {numeric, float4,  float8,    interval,
                                    jsonb,   dynamic, character, citext};
    return std::ranges::count(ids, is.id) > 0;
}

// In the state of release 96351ac, all rows count as having the spelling that is shown. So a
// removal may find no entry.
void other_spellings::add(std::string_view spelling, std::int64_t weight) {
    const auto key = prefix_ + std::string(spelling);
    const auto stored = in_.store.get(key);
    const auto before = stored ? read_counted({key, *stored}, in_.is_damaged).count : 0;
    const auto after = std::max<std::int64_t>(before + weight, 0);
    if (after != before) write_counted(in_.store, {key, prefix_.size(), after});
    rows_ += after - before;
}

std::string_view other_spellings::take_first(data::arena& memory) {
    const auto found = first_with(in_.store, prefix_);
    if (!found) {
        in_.is_damaged = true;
        return {};
    }
    rows_ -= read_counted(*found, in_.is_damaged).count;
    const auto key = memory.copy(found->key);
    in_.store.erase(key);
    return key.substr(prefix_.size());
}

}  // namespace weir::transforms::views
