#include "connectors/mysql/tables/kept_rows.hpp"

#include <algorithm>

#include "connect/cdc/events/record_names.hpp"
#include "connect/cdc/events/table_activity.hpp"
#include "connectors/mysql/tables/definition.hpp"
#include "connectors/mysql/tables/hidden_columns.hpp"

namespace weir::connectors::mysql {

bool kept_rows::may_exist(const table_state& table) const {
    const auto& options = task_.settings.events;
    const auto steps = steps_.of_topic(
        topic_of({.schema = table.name.database, .table = table.name.table}, options));
    // A step may drop a delete, or rewrite it as a row with a mark.
    const auto kept = cdc::operation_bit('d') | cdc::operation_bit('w');
    return table.topic.has_records &&
           (((table.topic.skipped | steps.skipped) & kept) != 0 || options.skipped.contains('d') ||
            !table.topic.filter_steps.empty());
}

// A copy converts its column for all rows.
void kept_rows::check_types(const table_state& table, std::span<const std::uint16_t> key,
                            const table_definition& next) const {
    if (!table.definition || !may_exist(table)) return;
    for (std::size_t index = 0; index < table.definition->columns.size(); ++index) {
        // A new type in the key needs a truncate event, which has its own report.
        if (std::ranges::count(key, index) > 0) continue;
        const auto& before = table.definition->columns[index];
        const auto now = std::ranges::find(next.columns, before.name, &column_definition::name);
        if (now == next.columns.end() || keeps_copied_values(before, *now) ||
            !captures_column(task_.settings.events.columns, table, before.name))
            continue;
        task_.note_doubt("column " + before.name + " of table " + table.name.text() +
                         " has a new type, which may alter the deleted rows that copies keep "
                         "because of skipped.operations or smt");
    }
}

// Copies treat a renamed column as dropped and added.
void kept_rows::check_column_renames(const table_state& table, const statement& parsed) const {
    if (!may_exist(table)) return;
    for (const auto& [former, name] : parsed.renamed_columns) {
        if (former == name || !may_have_column(table, former) ||
            !captures_column(task_.settings.events.columns, table, former))
            continue;
        auto text = "a statement renames column " + former;
        text += " of table " + table.name.text();
        text += " to " + name;
        task_.note_doubt(text +
                         "; once it applies, the deleted rows that copies may keep because of "
                         "skipped.operations or smt have no value in the new column");
    }
}

void kept_rows::check_table_rename(const table_state& table) const {
    if (!may_exist(table)) return;
    task_.note_doubt("table " + table.name.text() +
                     " was renamed, so its new copies lack the deleted rows that the former ones "
                     "have kept because of skipped.operations or smt");
}

void kept_rows::check_truncate(const table_state& table) const {
    const bool starts_over =
        task_.stored.replaces_rows || task_.settings.snapshot.mode == snapshot_mode::always;
    if (starts_over || !may_exist(table)) return;
    task_.note_doubt("table " + table.name.text() +
                     " had to be read again after a truncate event, which may have removed the "
                     "deleted rows that copies kept because of skipped.operations or smt");
}

}  // namespace weir::connectors::mysql
