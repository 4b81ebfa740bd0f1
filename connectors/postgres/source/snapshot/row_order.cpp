#include "connectors/postgres/source/snapshot/row_order.hpp"

#include <utility>

namespace weir::connectors::postgres {

row_order::row_order(std::vector<std::size_t> ranges_of_table) : tables_(ranges_of_table.size()) {
    for (std::size_t index = 0; index < tables_.size(); ++index) {
        tables_[index].ranges_left = ranges_of_table[index];
        if (ranges_of_table[index] > 0) ++tables_left_;
    }
}

void row_order::release_last() {
    if (!last_row_) return;
    ready_.push_back(std::move(*last_row_));
    last_row_.reset();
}

void row_order::add(std::size_t table, row_block block, std::size_t range) {
    const auto rows = block.rows();
    if (rows == 0) return;
    release_last();
    auto& held = tables_[table].held;
    if (held) ready_.push_back(std::move(*held));
    held.reset();
    run out = {
        .table = table, .range = range, .block = std::move(block), .rows = rows, .held = true};
    if (rows == 1) {
        hold(std::move(out));
    } else {
        --out.rows;
        ready_.push_back(std::move(out));
    }
}

void row_order::hold(run given) {
    given.rows = 1;
    given.held = false;
    tables_[given.table].held = std::move(given);
}

void row_order::end_range(std::size_t table) {
    if (--tables_[table].ranges_left == 0) end_table(table);
}

void row_order::end_table(std::size_t table) {
    --tables_left_;
    if (auto& held = tables_[table].held) {
        release_last();
        held->is_last_of_table = true;
        last_row_ = std::move(*held);
        held.reset();
    }
    if (tables_left_ > 0 || !last_row_) return;
    last_row_->is_last = true;
    release_last();
}

std::optional<row_order::run> row_order::take() {
    if (ready_.empty()) return std::nullopt;
    auto out = std::move(ready_.front());
    ready_.pop_front();
    return out;
}

snapshot_marker row_order::marker(const run& of, bool is_last_row_of_run) {
    const bool is_first = !std::exchange(has_given_, true);
    const bool is_first_of_table = !std::exchange(tables_[of.table].has_given, true);
    if (of.is_last && is_last_row_of_run) return snapshot_marker::last;
    if (is_first) return snapshot_marker::first;
    if (of.is_last_of_table && is_last_row_of_run) return snapshot_marker::last_in_data_collection;
    if (is_first_of_table) return snapshot_marker::first_in_data_collection;
    return snapshot_marker::yes;
}

}  // namespace weir::connectors::postgres
