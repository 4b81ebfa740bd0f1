#include "connectors/iceberg/rows/row_codec.hpp"

#include "connect/files/table/shredder.hpp"

namespace weir::connectors::iceberg {

sink_cell nested_cell(std::span<const leaf_values> leaves, data::arena& memory) {
    std::string packed;
    for (const auto& each : leaves) {
        append_sized(each.levels, packed);
        append_sized(each.values, packed);
    }
    return sink_cell::of(memory.copy(packed));
}

std::string_view take_value(std::string_view& values, std::size_t bytes) {
    if (bytes == 0) {
        bytes = number_at<std::uint32_t>(values.begin());
        values.remove_prefix(sizeof(std::uint32_t));
    }
    const std::string_view out(values.begin(), bytes);
    values.remove_prefix(bytes);
    return out;
}

row_codec::row_codec(std::vector<column> columns) : columns_(std::move(columns)) {
    const auto add_leaves = [this](const auto& self, const column_plan& plan) -> void {
        for (const auto& each : plan.children)
            self(self, each);
        if (!plan.children.empty()) return;
        leaves_.push_back({fixed_bytes(*plan.to),
                           static_cast<char>(plan.null_level + (plan.is_required ? 0 : 1)),
                           plan.depth > 0});
    };
    for (const auto& each : columns_) {
        first_leaves_.push_back(leaves_.size());
        add_leaves(add_leaves, plan_column(each, {}, 0));
    }
    first_leaves_.push_back(leaves_.size());
}

std::size_t row_codec::append(sink_row row, column_batch& into) const {
    std::size_t bytes = 0;
    for (std::size_t index = 0; index < columns_.size(); ++index) {
        const bool is_null = row[index].is != cell_state::text;
        auto cell = row[index].text();
        bytes += cell.size() + 2;
        const auto first = first_leaves_[index];
        if (columns_[index].children.empty()) {
            auto& [levels, values] = into.leaves[first];
            levels += static_cast<char>(!is_null);
            if (is_null) continue;
            if (leaves_[first].value_bytes == 0) append_number(row[index].size, values);
            values += cell;
            continue;
        }
        for (auto at = first; at < first_leaves_[index + 1]; ++at) {
            into.leaves[at].levels += is_null
                                          ? std::string_view("\0\0", leaves_[at].repeats ? 2 : 1)
                                          : take_value(cell, 0);
            if (!is_null) into.leaves[at].values += take_value(cell, 0);
        }
    }
    ++into.row_count;
    return bytes;
}

std::span<sink_cell> row_codec::split(const column_batch& rows, data::arena& memory) const {
    const auto width = columns_.size();
    const auto cells = memory.take_array<sink_cell>(rows.row_count * width);
    for (std::size_t index = 0; index < width; ++index) {
        if (!columns_[index].children.empty()) {
            split_nested(rows, index, cells, memory);
            continue;
        }
        const auto& from = rows.leaves[first_leaves_[index]];
        const auto bytes = leaves_[first_leaves_[index]].value_bytes;
        std::string_view values = from.values;
        for (std::size_t row = 0; row < rows.row_count; ++row)
            cells[row * width + index] =
                from.levels[row] == 0 ? null_cell : sink_cell::of(take_value(values, bytes));
    }
    return cells;
}

void row_codec::split_nested(const column_batch& rows, std::size_t column,
                             std::span<sink_cell> cells, data::arena& memory) const {
    const auto first = first_leaves_[column];
    std::vector<leaf_values> parts(first_leaves_[column + 1] - first);
    std::vector<std::pair<std::string_view, std::string_view>> rests;
    for (const auto& each : std::span(rows.leaves).subspan(first, parts.size()))
        rests.emplace_back(each.levels, each.values);
    for (std::size_t row = 0; row < rows.row_count; ++row) {
        for (std::size_t index = 0; index < parts.size(); ++index) {
            const auto& type = leaves_[first + index];
            auto& [levels, values] = rests[index];
            const auto [row_levels, row_values] = rests[index];
            do {
                if (levels.front() == type.present_level) take_value(values, type.value_bytes);
                levels.remove_prefix(type.repeats ? 2 : 1);
            } while (type.repeats && !levels.empty() && levels[1] != 0);
            parts[index].levels.assign(row_levels.begin(), levels.begin());
            parts[index].values.assign(row_values.begin(), values.begin());
        }
        cells[row * columns_.size() + column] =
            parts.front().levels.front() == 0 ? null_cell : nested_cell(parts, memory);
    }
}

}  // namespace weir::connectors::iceberg
