#include "connectors/postgres/sink/column_history.hpp"

#include <algorithm>
#include <ranges>

namespace weir::connectors::postgres {
namespace {

// The column that has values of this one; empty if there is none.
std::string uncopied_name_of(const outline_column& column, const outline_change& change,
                             const target_table& table, const column_history& history,
                             bool is_copied) {
    const auto* earlier = change.before.find(column.name);
    const bool is_unfilled = !is_copied && (earlier == nullptr || earlier->is_absent);
    // The version that renamed it may have been deleted.
    if (is_unfilled && earlier != nullptr && history.absent.contains(earlier->successor))
        return earlier->successor;
    for (const auto& alias : std::views::reverse(column.aliases)) {
        if (is_unfilled && table.index_of(alias) && change.before.find(alias) != nullptr)
            return alias;
        const auto successor = history.successors.find(alias);
        const bool is_merged =
            successor != history.successors.end() && successor->second == column.name;
        if (history.absent.contains(alias) && !is_merged) return alias;
    }
    return {};
}

}  // namespace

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
    for (auto& each : before->columns) {
        if (!each.digits && history.digits.contains(each.name))
            each.digits = history.digits.at(each.name);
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
    for (const auto* outline : {&change.before, &change.now}) {
        for (const auto& each : outline->columns) {
            if (each.digits) history.digits[each.name] = *each.digits;
        }
    }
    std::erase_if(history.digits,
                  [&](const auto& each) { return !history.types.contains(each.first); });
    history.absent.clear();
    for (const auto& [name, type] : history.types) {
        if (change.now.find(name) == nullptr) history.absent.insert(name);
    }
    std::erase_if(history.successors,
                  [&](const auto& each) { return !history.absent.contains(each.first); });
    return history;
}

std::vector<std::string> uncopied_aliases_of(const outline_change& change,
                                             const target_table& table,
                                             const column_history& history,
                                             const std::map<std::string, std::string>& copied) {
    std::vector<std::string> out;
    for (const auto& each : change.now.columns) {
        if (!table.index_of(each.name)) continue;
        const bool is_copied = std::ranges::count(std::views::values(copied), each.name) > 0;
        const auto former = uncopied_name_of(each, change, table, history, is_copied);
        if (former.empty()) continue;
        out.push_back("column " + each.name + " of table " + table.name.text() +
                      " lacks the values of its former name " + former +
                      "; make sure that the topic still has all records, ");
    }
    return out;
}

}  // namespace weir::connectors::postgres
