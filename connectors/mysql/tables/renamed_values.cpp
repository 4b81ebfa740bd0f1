#include "connectors/mysql/tables/renamed_values.hpp"

#include "base/text/ascii.hpp"

namespace weir::connectors::mysql {
namespace {

// Adds a column under its present name, unless an earlier name has shown as much of it.
void add_column(const task_state& task, const table_state& table, const std::string& name,
                shown_columns& into) {
    const auto shown = shown_of(task.settings.events.columns, table, name);
    const auto known = into.find(base::lower(name));
    if (shown > (known == into.end() ? 0 : known->second.characters))
        into[base::lower(name)] = {table.name.text() + "." + name, shown};
}

// The columns of which the table's records show anything, if it has any.
shown_columns visible_columns(const task_state& task, const table_state& table) {
    auto out = table.masks.renamed_values;
    if (!table.definition) return out;
    for (const auto& each : table.definition->columns) {
        // A column that was dropped or renamed since the definition has lost its number.
        if (table.numbers.contains(base::lower(each.name))) add_column(task, table, each.name, out);
    }
    return out;
}

shown_columns delivered_columns(const task_state& task, const table_state& table) {
    return table.topic.has_any_records() ? visible_columns(task, table)
                                         : table.masks.renamed_values;
}

}  // namespace

void follow_renamed_values(task_state& task, const table_name& name, const statement& parsed) {
    if (!task.settings.has_column_rules()) return;
    const auto* original = task.tables.find_shadowed(name);
    if (original != nullptr && !parsed.renamed_columns.empty()) {
        auto& values = task.tables.entry(name).masks.renamed_values;
        if (values.empty()) values = visible_columns(task, *original);
    }
    auto* table = task.tables.find_known(name);
    if (table == nullptr) return;
    auto before = delivered_columns(task, *table);
    // Without a snapshot, a table is assumed to have records before it has a definition.
    if (!table->definition && !table->ddl.is_created && table->topic.has_any_records()) {
        for (const auto& each : parsed.renamed_columns)
            add_column(task, *table, each.first, before);
    }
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
    if (former.name != name && (former.masks.has_former_name || former.topic.has_any_records())) {
        auto& renamed = task.tables.entry(name);
        renamed.masks.has_former_name = true;
        task.tables.note_change(renamed);
    }
    if (!task.settings.has_column_rules()) return;
    auto values = delivered_columns(task, former);
    auto* table = values.empty() ? task.tables.find_known(name) : &task.tables.entry(name);
    if (table == nullptr) return;
    // An online schema change keeps the columns that it does not rename. The original may have
    // got its first record at any time before the swap.
    if (task.tables.find_shadowed(former.name) == table) {
        if (values.empty()) return;
        const bool has_records = table->topic.has_any_records() || table->masks.has_former_name;
        if (!has_records)
            std::erase_if(values, [&](const auto& each) {
                return each.second.origin.starts_with(name.text() + ".");
            });
    }
    table->masks.renamed_values = std::move(values);
    if (table->is_present) report_renamed_values(task, *table);
    task.tables.note_change(*table);
}

void follow_return(task_state& task, table_state& table) {
    if (task.settings.has_column_rules() && !table.is_dropped)
        table.masks.renamed_values = delivered_columns(task, table);
    report_renamed_values(task, table);
}

void report_renamed_values(task_state& task, table_state& table) {
    for (auto& [name, earlier] : table.masks.renamed_values) {
        const auto shown = shown_of(task.settings.events.columns, table, name);
        // Under the same name, only an edit hides a column; see later_masks.
        const bool has_same_name =
            !table.masks.has_former_name &&
            base::equals_ignoring_case(earlier.origin, table.name.text() + "." + name);
        if (shown >= earlier.characters || has_same_name) continue;
        earlier.characters = shown;
        task.note_doubt("a rule hides " + table.name.text() + "." + name +
                        ", but earlier records have its values in clear as " + earlier.origin +
                        "; to remove them, delete that topic, and reset the source and then the "
                        "topic's readers");
    }
}

}  // namespace weir::connectors::mysql
