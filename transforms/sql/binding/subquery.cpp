#include "transforms/sql/binding/subquery.hpp"

#include <algorithm>

#include "transforms/sql/values/size_limits.hpp"

namespace weir::transforms::sql {

// False: no more rows are needed, or `in` has an error.
bool subquery::keep(std::span<const datum> cells, call_context& in) {
    ++count_;
    if (form_ == node_kind::exists) return false;
    if (form_ == node_kind::scalar_select && count_ > 1)
        return in.fail("more than one row returned by a subquery used as an expression");
    if (!check_array_size(in, cells_.size() + cells.size())) return false;
    for (std::size_t index = 0; index < cells.size(); ++index) {
        const auto& cell = cells[index];
        if (cell.is_unchanged()) return in.fail(cell.unchanged->error);
        // Groups and sorted rows last only until the next run.
        cells_.push_back(
            rows->waits_for_end() ? copy_datum(cell, rows->columns()[index].is, in.memory) : cell);
    }
    return true;
}

bool subquery::compute(std::span<const datum> row, call_context& in) {
    const evaluation context{.memory = in.memory, .now_us = in.now_us};
    rows->clear();
    cells_.clear();
    count_ = 0;
    in.error.clear();
    const result_rows::row_function give = [&](auto cells) { return keep(cells, in); };
    const auto add = [&](std::span<const datum> cells, bool) -> result<void> {
        if (auto added = rows->add(cells, context, give); !added) return refuse(-1, added.error());
        return {};
    };
    const row_steps::visitor visit = std::ref(add);
    auto done = from.run({row, row_trust::complete, context, visit, &rows->is_full()});
    if (!done) return in.fail(std::move(done.error().text));
    if (auto ended = rows->finish(row, context, give); !ended) return in.fail(ended.error());
    if (!in.error.empty()) return false;
    if (form_ != node_kind::array_select) {
        const auto first = cells_.empty() ? null_datum() : cells_.front();
        value = form_ == node_kind::exists ? boolean_datum(count_ > 0) : first;
        return true;
    }
    const auto items = in.memory.take_array<datum>(cells_.size());
    std::ranges::copy(cells_, items.begin());
    value = array_datum(items);
    return true;
}

}  // namespace weir::transforms::sql
