#include "connectors/postgres/sink/later_columns.hpp"

#include <algorithm>
#include <limits>

namespace weir::connectors::postgres {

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

later_columns later_columns_of(const target_table& table, const table_outline& first) {
    std::vector<std::string> names;
    for (const auto& each : table.columns) {
        if (!each.is_generated) names.push_back(each.name);
    }
    if (names.empty() || std::ranges::equal(names, first.columns, {}, {}, &outline_column::name))
        return {};
    return {.number_max = table.columns.back().number};
}

std::vector<std::string> renamed_partitions(
    const std::map<std::uint32_t, table_outline>& partitions, const std::vector<renaming>& all,
    const renaming& one) {
    const auto is_reused = [&](const renaming& each) {
        return std::ranges::count(all, each.to->name, &renaming::from) > 0;
    };
    std::vector<std::string> out;
    for (const auto& [id, outline] : partitions) {
        // Only the order shows an exchange of names.
        std::vector<const outline_column*> places;
        for (const auto& each : all) {
            if (&each == &one || (is_reused(one) && (is_reused(each) || each.from == one.to->name)))
                places.push_back(outline.find(each.to->name));
        }
        if (std::ranges::count(places, nullptr) == 0 && std::ranges::is_sorted(places))
            out.push_back(std::to_string(id));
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
