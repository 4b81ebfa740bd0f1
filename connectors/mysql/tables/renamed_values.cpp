#include "connectors/mysql/tables/renamed_values.hpp"

#include "base/text/ascii.hpp"

namespace weir::connectors::mysql {
namespace {

// The table's columns of which earlier records show anything, under any name.
shown_columns delivered_columns(const task_state& task, const table_state& table) {
    if (!task.settings.has_column_rules()) return {};
    auto out = table.masks.renamed_values;
    if (!table.definition || !table.topic.has_any_records()) return out;
    for (const auto& each : table.definition->columns) {
        const auto name = base::lower(each.name);
        const auto shown = shown_of(task.settings.events.columns, table, each.name);
        // A column that was dropped or renamed since the definition has lost its number.
        if (shown > 0 && table.numbers.contains(name))
            out.try_emplace(name, table.name.text() + "." + each.name, shown);
    }
    return out;
}

}  // namespace

void follow_renamed_values(task_state& task, const table_name& name, const statement& parsed) {
    const auto* original = task.tables.find_shadowed(name);
    if (original != nullptr && !parsed.renamed_columns.empty()) {
        auto& values = task.tables.entry(name).masks.renamed_values;
        if (values.empty()) values = delivered_columns(task, *original);
    }
    auto* table = task.tables.find_known(name);
    if (table == nullptr) return;
    const auto before = delivered_columns(task, *table);
    auto& values = table->masks.renamed_values;
    for (const auto& each : parsed.dropped_columns)
        values.erase(base::lower(each));
    // One statement may swap two names.
    for (const auto& each : parsed.renamed_columns)
        values.erase(base::lower(each.first));
    for (const auto& [former, now] : parsed.renamed_columns) {
        if (const auto found = before.find(base::lower(former)); found != before.end())
            values[base::lower(now)] = found->second;
    }
}

void pass_renamed_values(task_state& task, const table_state& former, const table_name& name) {
    auto values = delivered_columns(task, former);
    auto* table = values.empty() ? task.tables.find_known(name) : &task.tables.entry(name);
    if (table == nullptr) return;
    // An online schema change that renames no column keeps those of the original.
    if (values.empty() && task.tables.find_shadowed(former.name) == table) return;
    table->masks.renamed_values = std::move(values);
    if (table->is_present) report_renamed_values(task, *table);
    task.tables.note_change(*table);
}

void report_renamed_values(task_state& task, table_state& table) {
    for (auto& [name, earlier] : table.masks.renamed_values) {
        const auto shown = shown_of(task.settings.events.columns, table, name);
        if (shown >= earlier.characters) continue;
        earlier.characters = shown;
        task.note_doubt("a rule hides " + table.name.text() + "." + name +
                        ", but earlier records have its values in clear as " + earlier.origin +
                        "; to remove them, delete that topic, and reset the source and then the "
                        "topic's readers");
    }
}

}  // namespace weir::connectors::mysql
