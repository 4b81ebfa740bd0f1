#include "connectors/postgres/sink/column_history.hpp"

namespace weir::connectors::postgres {

std::optional<table_outline> with_history(std::optional<table_outline> before,
                                          const table_outline& now, const column_history& history,
                                          const target_table& table) {
    const bool has_outline = before.has_value();
    if (!has_outline) {
        before = table_outline{.key = now.key};
        for (const auto& each : table.columns) {
            const auto found = history.types.find(each.name);
            if (found != history.types.end() && !history.absent.contains(each.name))
                before->columns.push_back({.name = each.name, .type = found->second});
        }
    }
    for (const auto& each : now.columns) {
        const auto found = history.types.find(each.name);
        if (found == history.types.end() || !table.index_of(each.name)) continue;
        if (before->find(each.name) != nullptr) continue;
        auto& added = before->columns.emplace_back(each.name, found->second);
        added.is_absent = true;
        if (history.successors.contains(each.name))
            added.successor = history.successors.at(each.name);
    }
    return has_outline || !before->columns.empty() ? before : std::nullopt;
}

void note_copies(const std::map<std::string, std::string>& copied, column_history& history) {
    for (const auto& [alias, column] : copied) {
        for (auto& [former, successor] : history.successors) {
            if (successor == alias) successor = column;
        }
        history.successors[alias] = column;
    }
}

column_history next_history(column_history history, const outline_change& change,
                            const target_table& table, bool stores_outline) {
    // The types of two formats are not comparable.
    if (change.before.is_exact != change.now.is_exact) return {};
    for (const auto& each : change.before.columns)
        history.types[each.name] = each.type;
    for (const auto& each : change.now.columns) {
        if (stores_outline)
            history.types.erase(each.name);
        else
            history.types[each.name] = each.type;
    }
    std::erase_if(history.types, [&](const auto& each) { return !table.index_of(each.first); });
    history.absent.clear();
    for (const auto& [name, type] : history.types) {
        if (change.now.find(name) == nullptr) history.absent.insert(name);
    }
    std::erase_if(history.successors,
                  [&](const auto& each) { return !history.absent.contains(each.first); });
    return history;
}

}  // namespace weir::connectors::postgres
