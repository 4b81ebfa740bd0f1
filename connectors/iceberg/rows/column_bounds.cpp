#include "connectors/iceberg/rows/column_bounds.hpp"

#include <algorithm>
#include <cmath>

namespace weir::connectors::iceberg {
namespace {

// Iceberg's defaults.
constexpr std::size_t covered_columns = 100;
constexpr std::size_t bound_characters = 16;
// More than a path or a shortened bound has.
constexpr std::size_t kept_characters = 5000;

using cell_range = std::optional<std::pair<std::string_view, std::string_view>>;

// The cells with the least and the greatest value. `read` returns nothing for NaN.
cell_range range_of(std::string_view values, std::size_t bytes, const auto& read) {
    cell_range out;
    decltype(read(values)) lower;
    decltype(read(values)) upper;
    while (!values.empty()) {
        const auto cell = take_value(values, bytes);
        const auto value = read(cell);
        if (!value) continue;
        if (!out) out.emplace();
        if (!lower || *value < *lower) lower = value, out->first = cell;
        if (!upper || *value > *upper) upper = value, out->second = cell;
    }
    return out;
}

template <class Number>
cell_range range_of_numbers(std::string_view values, std::int64_t& nans) {
    return range_of(values, sizeof(Number),
                    [&nans](std::string_view cell) -> std::optional<Number> {
                        const auto number = number_at<Number>(cell.begin());
                        if (!std::isnan(number)) return number;
                        ++nans;
                        return std::nullopt;
                    });
}

cell_range range_of_column(const column& type, std::string_view values, std::int64_t& nans) {
    const auto bytes = fixed_bytes(type);
    if (type.kind == column_kind::float32) return range_of_numbers<float>(values, nans);
    if (type.kind == column_kind::float64) return range_of_numbers<double>(values, nans);
    if (bytes == 4) return range_of_numbers<std::int32_t>(values, nans);
    if (bytes == 8) return range_of_numbers<std::int64_t>(values, nans);
    if (bytes == 0)
        return range_of(values, 0, [](std::string_view cell) { return std::optional(cell); });
    return range_of(values, bytes,
                    [](std::string_view cell) { return std::optional(unscaled_of(cell)); });
}

}  // namespace

column_bounds::column_bounds(const row_codec& codec) : codec_(codec) {
    for (std::size_t index = 0; const auto& each : codec.columns()) {
        if (each.children.empty() && (index < covered_columns || each.is_required))
            figures_.push_back({index});
        ++index;
    }
}

void column_bounds::add(const column_batch& rows) {
    for (auto& each : figures_) {
        const auto& type = codec_.columns()[each.column];
        const auto& leaf = rows.leaves[codec_.first_leaf(each.column)];
        each.nulls += std::ranges::count(leaf.levels, '\0');
        const auto range = range_of_column(type, leaf.values, each.nans);
        if (!range) continue;
        const auto read = [&](std::string_view cell) {
            return scalar_of(
                type, fixed_bytes(type) == 0 ? shortened(type, cell, kept_characters) : cell);
        };
        each.lower =
            each.lower.index() == 0 ? read(range->first) : std::min(each.lower, read(range->first));
        each.upper = std::max(each.upper, read(range->second));
    }
}

void column_bounds::write(content_file& into) const {
    const auto characters = into.content == file_content::data ? bound_characters : kept_characters;
    for (auto each : figures_) {
        const auto& type = codec_.columns()[each.column];
        into.value_counts.emplace_back(type.id, into.rows);
        into.null_counts.emplace_back(type.id, each.nulls);
        if (type.kind == column_kind::float32 || type.kind == column_kind::float64)
            into.nan_counts.emplace_back(type.id, each.nans);
        // Some readers ignore the count, although NaN is above any bound for them.
        if (each.lower.index() == 0 || each.nans > 0) continue;
        // In Iceberg's order, -0 is below 0.
        if (each.lower == scalar(0.0)) each.lower = -0.0;
        if (each.upper == scalar(0.0)) each.upper = 0.0;
        auto lower = single_value(type, each.lower);
        auto upper = std::optional(single_value(type, each.upper));
        if (fixed_bytes(type) == 0) {
            lower.resize(shortened(type, lower, characters).size());
            upper = short_upper_bound(type, *upper, characters);
        }
        into.lower_bounds.emplace_back(type.id, std::move(lower));
        if (upper) into.upper_bounds.emplace_back(type.id, std::move(*upper));
    }
}

}  // namespace weir::connectors::iceberg
