#include "connectors/postgres/sink/later_columns.hpp"

#include <algorithm>
#include <limits>

namespace weir::connectors::postgres {
namespace {

later_columns later_columns_of(const target_table& table, const table_outline& first) {
    std::vector<std::string> names;
    for (const auto& each : table.columns) {
        if (!each.is_generated) names.push_back(each.name);
    }
    if (names.empty() || std::ranges::equal(names, first.columns, {}, {}, &outline_column::name))
        return {};
    return {.number_max = table.columns.back().number};
}

}  // namespace

bool later_columns::may_keep(const target_column& column, const target_table& table,
                             const table_outline& before) const {
    // Relatives share the column, and their definitions arrive one by one.
    if (!contains(&column) || !column.owner.empty() || table.has_children) return false;
    const auto* key = table.primary_key();
    return can_be_null(column) && std::ranges::count(before.key, column.name) == 0 &&
           (key == nullptr || std::ranges::count(key->columns, column.name) == 0);
}

bool can_be_null(const target_column& column) {
    return column.sequence.empty() && column.declared_type == column.base_type;
}

later_columns later_column_finder::find(const target_table& table, const table_outline& first) {
    auto own = later_columns_of(table, first);
    if (table.root.empty()) return own;
    // The definition of a sibling may have added columns since.
    const auto [names, is_first] = names_.try_emplace(table.root);
    later_columns out;
    for (const auto& each : table.columns) {
        if (is_first && own.contains(&each)) names->second.insert(each.name);
        if (names->second.contains(each.name)) out.number_max = each.number;
    }
    return out;
}

table_outline with_unused(table_outline outline, const later_columns& later) {
    for (const auto& name : later.unused) {
        auto& added = outline.columns.emplace_back(name, "text");
        added.number = std::numeric_limits<decltype(added.number)>::max();
    }
    return outline;
}

}  // namespace weir::connectors::postgres
