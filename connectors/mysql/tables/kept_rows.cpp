#include "connectors/mysql/tables/kept_rows.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/unicode_case.hpp"
#include "connect/cdc/events/record_names.hpp"
#include "connect/cdc/events/table_activity.hpp"
#include "connectors/mysql/tables/definition.hpp"
#include "connectors/mysql/tables/hidden_columns.hpp"

namespace weir::connectors::mysql {
namespace {

// For a column that is gone. The statements of a shadow table are followed separately.
bool may_be_renamed_unseen(const table_state& table, const std::string& column) {
    return table.numbers.contains(base::lower(column)) &&
           (table.ddl.may_be_unlogged || !table.ddl.has_unknown_columns);
}

}  // namespace

cdc::key_steps::effects kept_rows::steps_of(const table_state& table) const {
    return steps_.of_topic(topic_of({.schema = table.name.database, .table = table.name.table},
                                    task_.settings.events));
}

bool kept_rows::may_exist(const table_state& table) const {
    const auto& options = task_.settings.events;
    const auto steps = steps_of(table);
    // A step may drop a delete, or rewrite it as a row with a mark.
    const auto kept = cdc::operation_bit('d') | cdc::operation_bit('w');
    return table.topic.has_records &&
           (((table.topic.skipped | steps.skipped) & kept) != 0 || options.skipped.contains('d') ||
            table.topic.lacks_key_changes || !table.topic.filter_steps.empty());
}

void kept_rows::check_definition(const table_state& table, std::span<const std::uint16_t> key,
                                 const table_definition& next) const {
    if (!may_exist(table)) return;
    for (std::size_t index = 0; index < table.definition->columns.size(); ++index) {
        // A change of the key needs a truncate event, which has its own report.
        if (std::ranges::count(key, index) > 0) continue;
        const auto& before = table.definition->columns[index];
        if (!captures_column(task_.settings.events.columns, table, before.name)) continue;
        const auto now = std::ranges::find_if(next.columns, [&](const auto& each) {
            return base::equals_in_any_case(each.name, before.name);
        });
        if (now == next.columns.end()) {
            if (may_be_renamed_unseen(table, before.name))
                task_.note_doubt(
                    "column " + before.name + " of table " + table.name.text() +
                    " is gone without a statement; if it was renamed, the deleted rows "
                    "that copies keep because of skipped.operations or smt lack its values");
            continue;
        }
        // MODIFY gives a column the statement's spelling. With `exact`, it keeps its number.
        const bool is_followed = task_.settings.events.format == cdc::event_format::exact &&
                                 base::equals_ignoring_case(before.name, now->name);
        if (before.name != now->name && !is_followed) note_rename(table, before.name, now->name);
        // A copy converts its column for all rows.
        if (!keeps_copied_values(before, *now))
            task_.note_doubt("column " + before.name + " of table " + table.name.text() +
                             " has a new type, which may alter the deleted rows that copies keep "
                             "because of skipped.operations or smt");
    }
}

void kept_rows::check_column_renames(const table_state& table, const statement& parsed) const {
    if (!may_exist(table)) return;
    for (const auto& [former, name] : parsed.renamed_columns) {
        if (former != name && may_have_column(table, former) &&
            captures_column(task_.settings.events.columns, table, former))
            note_rename(table, former, name);
    }
}

// Copies treat a renamed column as dropped and added.
void kept_rows::note_rename(const table_state& table, const std::string& former,
                            const std::string& name) const {
    task_.note_doubt("a statement renames column " + former + " of table " + table.name.text() +
                     " to " + name +
                     "; once it applies, the deleted rows that copies may keep because of "
                     "skipped.operations or smt have no value in the new column");
}

void kept_rows::check_table_rename(const table_state& table) const {
    if (!may_exist(table)) return;
    task_.note_doubt("table " + table.name.text() +
                     " was renamed, so a copy under its new name lacks the deleted rows that the "
                     "former copy has kept because of skipped.operations or smt");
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
