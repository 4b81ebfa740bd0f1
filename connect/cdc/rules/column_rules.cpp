#include "connect/cdc/rules/column_rules.hpp"

#include <algorithm>
#include <array>
#include <span>

namespace weir::connect::cdc {
namespace {

bool applies(const name_pattern& pattern, const relation& table, const column& field,
             std::span<const column_name> aliases) {
    const auto matches = [&](const column_name& each) { return matches_column(pattern, each); };
    return matches({table.schema, table.table, field.name}) ||
           std::ranges::any_of(aliases, matches);
}

bool any_applies(const std::vector<name_pattern>& patterns, const relation& table,
                 const column& field, std::span<const column_name> aliases) {
    return std::ranges::any_of(
        patterns, [&](const auto& each) { return applies(each, table, field, aliases); });
}

}  // namespace

bool matches_column(const name_pattern& pattern, const column_name& name) {
    const std::array<std::string_view, 3> parts = {name.schema, name.table, name.column};
    return pattern.matches(parts);
}

bool column_rules::captures(const relation& table, const column& field) const {
    const auto aliases =
        std::span(field.aliases).first(field.aliases.size() - field.hiding_aliases);
    return (included.empty() || any_applies(included, table, field, aliases)) &&
           !excludes(table, field);
}

bool column_rules::excludes(const relation& table, const column& field) const {
    return any_applies(excluded, table, field, field.aliases);
}

const column_change* column_rules::change_of(const relation& table, const column& field) const {
    const column_change* out = nullptr;
    for (const auto& each : changes) {
        const bool hides_more = out == nullptr || each.change.is < out->is;
        if (hides_more && applies(each.pattern, table, field, field.aliases)) out = &each.change;
    }
    return out;
}

std::vector<name_pattern> column_rules::hiding() const {
    auto out = excluded;
    for (const auto& each : changes)
        out.push_back(each.pattern);
    return out;
}

}  // namespace weir::connect::cdc
