#include "connect/files/table/key_watch.hpp"

#include <algorithm>

namespace weir::connect::files {

bool key_watch::samples(const weir_schema* schema) {
    constexpr std::uint64_t first_rows = 100;
    constexpr std::uint64_t sample_every = 256;
    if (std::exchange(schema_, schema) != schema) rows_ = 0;
    ++rows_;
    return rows_ <= first_rows || rows_ % sample_every == 0;
}

bool key_watch::compare(const weir_value& key, const weir_value& row, const column_plan& plan) {
    if (key.kind != WEIR_MAP || row.kind != WEIR_MAP || !plan.children.empty()) return false;
    const auto* in_key = data::find_field(key, plan.to->name);
    if (in_key == nullptr) return false;
    auto& known = members_[plan.to->name];
    const auto* in_row = data::find_field(row, plan.to->name);
    known.has_differed |= in_row != nullptr && data::is_null(*in_row);
    if (in_row != nullptr && !data::is_null(*in_row)) {
        of_key_.clear();
        of_row_.clear();
        (void)converter_.append(*in_key, plan.from, *plan.to, of_key_);
        const auto fit = converter_.append(*in_row, plan.from, *plan.to, of_row_);
        if (fit != value_fit::invalid)
            (of_key_ == of_row_ ? known.was_equal : known.has_differed) = true;
    }
    return known.is_hidden();
}

bool key_watch::hides_any() const {
    return std::ranges::any_of(members_, [](const auto& each) { return each.second.is_hidden(); });
}

weir_value key_watch::without_hidden(const weir_value& key, data::arena& memory) const {
    if (key.kind != WEIR_MAP || !hides_any()) return key;
    const auto members = memory.take_array<weir_value>(data::items(key).size());
    std::ranges::copy(data::items(key), members.begin());
    for (std::size_t at = 0; at < members.size(); at += 2) {
        const auto found = members_.find(data::text(members[at]));
        if (found != members_.end() && found->second.is_hidden())
            members[at + 1] = data::make_null();
    }
    return data::make_map(members);
}

}  // namespace weir::connect::files
