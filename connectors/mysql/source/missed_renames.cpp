#include "connectors/mysql/source/missed_renames.hpp"

#include <algorithm>

#include "connectors/mysql/tables/definition.hpp"
#include "connectors/mysql/tables/hidden_columns.hpp"

namespace weir::connectors::mysql {
namespace {

using table_list = std::span<const table_state* const>;

bool is_listed(std::span<const catalog_table> captured, const table_state& table) {
    return std::ranges::count(captured, table.name, &catalog_table::name) > 0;
}

void guess_origins(task_state& task, table_state& table, table_list ruled,
                   std::span<const catalog_table> captured) {
    const auto now = describe_table(*task.server, table.name);
    for (const auto* former : ruled) {
        if (former == &table) continue;
        if (now && resembles(now->definition, *former))
            guess_rules(*former, table);
        else if (!now || !is_listed(captured, *former))
            inherit_names(*former, table);
        else
            continue;
        task.tables.note_change(table);
        task.host.warn("table " + table.name.text() + " may have the rows of " +
                       former->name.text() + ", so it gets the column rules of that table");
    }
}

// Why a known table may show values that were hidden; empty if its columns give no sign of that.
std::string change_of(const task_state& task, const table_state& table, table_list ruled) {
    const auto now = describe_table(*task.server, table.name);
    if (!now) return table.name.text() + " cannot be described";
    for (const auto& each : now->definition.columns) {
        if (!has_column(*table.definition, each.name))
            return table.name.text() + " has the new column " + each.name;
    }
    for (const auto& each : table.definition->columns) {
        if (!has_column(now->definition, each.name))
            return table.name.text() + " has lost the column " + each.name;
    }
    for (const auto* former : ruled) {
        if (may_have_replaced(*former, table, now->definition, task.settings.events.columns))
            return table.name.text() + " has columns of " + former->name.text() +
                   " without its rules";
    }
    return {};
}

}  // namespace

void guard_missed_renames(task_state& task, std::span<const catalog_table> captured, bool is_gap) {
    std::vector<const table_state*> ruled;
    for (const auto& [name, table] : task.tables.all()) {
        if (table.is_present && !table.rules.hidden_columns.empty()) ruled.push_back(&table);
    }
    // A first start has skipped nothing.
    const bool reports = !task.tables.all().empty() && task.hides_columns();
    if (ruled.empty() && !reports && !task.stored.has_unchecked_rules) return;
    std::vector<std::string> changes;
    for (const auto* each : ruled) {
        if (has_own_rules(*each) && task.settings.captures(each->name) &&
            !is_listed(captured, *each))
            changes.push_back(each->name.text() + " is gone");
    }
    for (const auto& each : captured) {
        auto& table = task.tables.entry(each.name);
        // MariaDB reports a gap only after a survey has added the new tables.
        if (!table.is_present || !table.definition) {
            if (is_gap || !table.is_present || !table.ddl.expected_columns.empty())
                changes.push_back(each.name.text() + " is new to the source");
            guess_origins(task, table, ruled, captured);
        } else if (auto change = reports ? change_of(task, table, ruled) : ""; !change.empty()) {
            changes.push_back(std::move(change));
        }
    }
    task.stored.has_unchecked_rules |= reports && (is_gap || !changes.empty());
    if (!task.stored.has_unchecked_rules) return;
    task.note_doubt(
        "the source has skipped a part of the binlog, so it may deliver hidden values in clear if "
        "they were renamed or copied meanwhile; check the column rules");
    for (const auto& each : changes)
        task.note_doubt("table " + each);
}

}  // namespace weir::connectors::mysql
