#include "connectors/postgres/source/exact/column_numbers.hpp"

#include <algorithm>

namespace weir::connectors::postgres {
namespace {

bool number_by_name(numbered_columns& streamed, const numbered_columns& known) {
    std::int16_t last = 0;
    for (auto& each : streamed) {
        each.number = number_of_column(known, each.name);
        if (each.number <= last) return false;
        last = each.number;
    }
    return true;
}

// An unexplained attnum belongs to a column that may have had the name of a later one.
bool skips_number(const numbered_columns& streamed, const table_layout& before,
                  const catalogue_columns& now) {
    if (streamed.empty()) return false;
    for (auto number = streamed.back().number; number > before.last_number; --number) {
        if (!has_number(streamed, number) && std::ranges::count(now.others, number) == 0)
            return true;
    }
    return false;
}

// No name has moved to another column, and only dropped columns are absent.
bool continues_layout(const numbered_columns& streamed, const table_layout& before,
                      const catalogue_columns& now) {
    for (const auto& each : before.columns) {
        const auto number = number_of_column(streamed, each.name);
        if (each.number == 0 || (number != 0 && number != each.number)) return false;
        if (has_number(now.captured, each.number) && !has_number(streamed, each.number))
            return false;
    }
    return !skips_number(streamed, before, now);
}

// While no column is dropped, each keeps its position through any renames.
bool number_by_position(numbered_columns& streamed, const table_layout& before,
                        const catalogue_columns& now) {
    if (streamed.size() < before.columns.size() || streamed.size() > now.captured.size())
        return false;
    for (std::size_t index = 0; index < streamed.size(); ++index) {
        const auto number = streamed[index].number = now.captured[index].number;
        if (index < before.columns.size() && before.columns[index].number != number) return false;
    }
    return !skips_number(streamed, before, now);
}

// A column that existed before and still exists is in every row between, whatever its name was.
bool number_as_remaining(numbered_columns& streamed, const table_layout& before,
                         const catalogue_columns& now) {
    auto remaining = before.columns;
    std::erase_if(remaining,
                  [&](const auto& each) { return !has_number(now.captured, each.number); });
    const auto has_unknown = std::ranges::count(before.columns, 0, &numbered_column::number) > 0;
    if (has_unknown || remaining.size() != streamed.size()) return false;
    for (std::size_t index = 0; index < streamed.size(); ++index) {
        auto& each = streamed[index];
        each.number = remaining[index].number;
        // A rule may have excluded a column under another name.
        if (each.name != remaining[index].name &&
            number_of_column(now.captured, each.name) != each.number)
            return false;
    }
    return true;
}

// The same names are the same columns, unless the last one was dropped and added again.
bool number_as_before(numbered_columns& streamed, const table_layout& before,
                      const catalogue_columns& now) {
    if (!number_by_name(streamed, before.columns) || streamed != before.columns) return false;
    if (streamed.empty() || has_number(now.captured, streamed.back().number)) return true;
    return now.captured.empty() || now.captured.back().number <= before.last_number;
}

}  // namespace

std::int16_t number_of_column(const numbered_columns& columns, const std::string& name) {
    const auto found = std::ranges::find(columns, name, &numbered_column::name);
    return found == columns.end() ? std::int16_t{0} : found->number;
}

bool has_number(const numbered_columns& columns, std::int16_t number) {
    return std::ranges::find(columns, number, &numbered_column::number) != columns.end();
}

bool number_columns(numbered_columns& streamed, const table_layout& before,
                    const catalogue_columns& now) {
    const bool is_first = before.id == 0;
    const bool has_names = number_by_name(streamed, now.captured);
    if (has_names && continues_layout(streamed, before, now)) return true;
    if (!is_first && number_by_position(streamed, before, now)) return true;
    if (!is_first && number_as_before(streamed, before, now)) return true;
    if (!is_first && number_as_remaining(streamed, before, now)) return true;
    // Probably nothing has changed yet. Without numbers, a sink could not follow the later renames
    // once for all partitions.
    if (!has_names && number_by_name(streamed, before.columns) && streamed == before.columns)
        return false;
    for (auto& each : streamed) {
        each.number = number_of_column(now.captured, each.name);
        if (!has_names && each.number != number_of_column(before.columns, each.name))
            each.number = 0;
    }
    return false;
}

}  // namespace weir::connectors::postgres
