#include "connectors/postgres/source/exact/keyless_pass.hpp"

namespace weir::connectors::postgres {

bool keyless_pass::take(const row_change& change, const transaction_context& in) {
    if (change.op == operation::truncate) abandon();
    // An insert needs no earlier row, so it may overtake.
    if (is_abandoned_ || (has_begun_ && change.op == operation::create)) return true;
    auto& kept = held_.emplace_back();
    kept.in = in;
    kept.in.origin = {};
    for (const auto image : {change.before, change.after}) {
        for (const auto& each : image) {
            kept.cells.push_back(each);
            kept.text += each.data;
        }
    }
    std::string_view rest = kept.text;
    for (auto& each : kept.cells) {
        each.data = rest.substr(0, each.data.size());
        rest.remove_prefix(each.data.size());
    }
    kept.change = change;
    kept.change.before = std::span(kept.cells).first(change.before.size());
    kept.change.after = std::span(kept.cells).last(change.after.size());
    const auto bytes = sizeof(kept) + kept.text.capacity() + kept.cells.capacity() * sizeof(cell);
    if (bytes > bytes_left_) {
        abandon();
        return true;
    }
    bytes_left_ -= bytes;
    return !has_begun_;
}

void keyless_pass::begin_rows(const visible_transactions& snapshot) {
    has_begun_ = true;
    held_.remove_if([&](const held_change& each) { return snapshot.sees(each.in.id); });
}

void keyless_pass::abandon() {
    is_abandoned_ = true;
    held_.clear();
}

}  // namespace weir::connectors::postgres
