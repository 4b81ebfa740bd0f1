#include "connectors/mysql/tables/rule_doubts.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "connectors/mysql/tables/derived_columns.hpp"

namespace weir::connectors::mysql {

void note_reused_name(task_state& task, const table_state& table, const std::string& name,
                      std::uint32_t expected) {
    if (table.rules.column_aliases.empty()) return;
    const auto& rules = task.settings.events.columns;
    const table_state plain = {.name = table.name,
                               .rules = {.table_aliases = table.rules.table_aliases}};
    if (shown_of(rules, table, name) >= std::min(expected, shown_of(rules, plain, name))) return;
    task.note_doubt("any new column " + name + " of table " + table.name.text() +
                    " is hidden, because an earlier column of its name was");
}

void note_reused_names(task_state& task, const table_state& table, const statement& parsed) {
    for (const auto& each : parsed.added_columns) {
        if (!table.numbers.contains(base::lower(each))) note_reused_name(task, table, each);
    }
    for (const auto& [former, name] : parsed.renamed_columns)
        note_reused_name(task, table, name, shown_of(task.settings.events.columns, table, former));
}

void report_computed_columns(task_state& task, const statement& parsed) {
    if (parsed.computed_columns.empty() || parsed.tables.empty()) return;
    const auto* table = task.tables.find(parsed.tables.front());
    // An application may repeat CREATE TABLE IF NOT EXISTS at each start.
    if (table == nullptr || (parsed.is == verb::create && table->definition)) return;
    for (const auto& each :
         find_derived_columns(*table, parsed.computed_columns, task.settings.events.columns))
        task.note_doubt(each.warning);
}

void follow_possible_model(task_state& task, const table_state& model, table_state& table) {
    inherit_names(model, table);
    // MariaDB logs IF NOT EXISTS only if it creates the table.
    if (task.facts.is_mariadb)
        return table.rules.own_names.inherit(model.name, model.rules.own_names);
    const auto& rules = task.settings.events.columns;
    auto columns = followed_columns(model);
    columns.emplace_back("?");  // stands for unknown ones
    const auto is_lost = [&](const std::string& each) {
        return captures_column(rules, model, each) && !captures_column(rules, table, each);
    };
    if (std::ranges::any_of(columns, is_lost))
        task.note_doubt("table " + table.name.text() + " may have been created LIKE " +
                        model.name.text() +
                        ", but only the rules with its own name include its columns; add them");
}

void report_inclusion(task_state& task, const named_column& former, const named_column& now) {
    const auto& rules = task.settings.events.columns;
    if (captures_column(rules, former.table, former.name) ||
        delivered_characters(rules, now.table, now.name) == 0)
        return;
    task.note_doubt(
        "the rules left out column " + former.table.name.text() + "." + former.name +
        ", but they include its new name " + now.table.name.text() + "." + now.name +
        "; if its values must stay private, exclude it, and delete its topic and copies");
}

}  // namespace weir::connectors::mysql
