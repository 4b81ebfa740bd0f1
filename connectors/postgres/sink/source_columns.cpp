#include "connectors/postgres/sink/source_columns.hpp"

#include <algorithm>
#include <cstdlib>

namespace weir::connectors::postgres {
namespace {

constexpr std::int64_t unknown_attnum = 1 << 15;  // above every real one

column_ddl change_of(const column_numbers& known, const outline_column& column,
                     const table_outline& next) {
    const auto namesake = known.find(column.name);
    if (namesake == known.end() || namesake->second == -column.number) {
        const auto has_number = [&](const auto& each) { return each.second == column.number; };
        return std::ranges::any_of(known, has_number) ? column_ddl::renamed : column_ddl::added;
    }
    const auto number = namesake->second;
    if (number == column.number) return column_ddl::none;
    // A source that is behind its catalog may not know the number.
    const bool has_moved = std::ranges::count(next.columns, number, &outline_column::number) > 0;
    const bool may_be_same = number == unknown_attnum || (column.number == 0 && number > 0);
    return may_be_same && !has_moved ? column_ddl::none : column_ddl::replaced;
}

}  // namespace

column_numbers numbers_of(const table_outline& outline, const column_history& history) {
    column_numbers dropped;
    for (const auto& each : history.absent)
        dropped[each] = -unknown_attnum;
    return next_numbers(std::move(dropped), outline);
}

void mark_changes(const column_numbers& known, table_outline& next) {
    for (auto& each : next.columns)
        each.change = change_of(known, each, next);
}

column_numbers next_numbers(column_numbers known, const table_outline& next) {
    for (auto& [name, number] : known) {
        if (next.find(name) == nullptr) number = -std::abs(number);
    }
    for (const auto& each : next.columns) {
        if (each.number != 0)
            known[each.name] = each.number;
        else if (change_of(known, each, next) != column_ddl::none)
            known[each.name] = unknown_attnum;
    }
    return known;
}

}  // namespace weir::connectors::postgres
