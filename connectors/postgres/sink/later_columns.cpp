#include "connectors/postgres/sink/later_columns.hpp"

#include <algorithm>
#include <limits>

namespace weir::connectors::postgres {

bool later_columns::may_keep(const target_column& column, const target_table& table,
                             const table_outline& before) const {
    // Relatives share the column, and their definitions arrive one by one.
    if (!contains(&column) || !column.owner.empty() || table.has_children) return false;
    // Rows must be able to omit it, and to get its values later. A domain may forbid null.
    const auto* key = table.primary_key();
    return !column.is_always_identity && column.declared_type == column.base_type &&
           std::ranges::count(before.key, column.name) == 0 &&
           (key == nullptr || std::ranges::count(key->columns, column.name) == 0);
}

later_columns later_columns_of(const target_table& table, const table_outline& first) {
    std::vector<std::string> names;
    for (const auto& each : table.columns) {
        if (!each.is_generated) names.push_back(each.name);
    }
    if (names.empty() || std::ranges::equal(names, first.columns, {}, {}, &outline_column::name))
        return {};
    return {.number_max = table.columns.back().number};
}

table_outline with_unused(table_outline outline, const later_columns& later) {
    for (const auto& name : later.unused) {
        auto& added = outline.columns.emplace_back(name, "text");
        added.number = std::numeric_limits<decltype(added.number)>::max();
    }
    return outline;
}

}  // namespace weir::connectors::postgres
