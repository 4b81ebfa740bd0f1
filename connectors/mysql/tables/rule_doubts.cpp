#include "connectors/mysql/tables/rule_doubts.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "base/text/unicode_case.hpp"
#include "connectors/mysql/tables/definition.hpp"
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
    const auto& name = parsed.tables.front();
    const bool is_create = parsed.is == verb::create;
    auto* shadowed = task.tables.find_shadowed(name);
    auto* table = is_create && shadowed != nullptr ? shadowed : task.tables.find_known(name);
    // An application may repeat CREATE TABLE IF NOT EXISTS at each start.
    if (table == nullptr || (is_create && shadowed == nullptr && table->definition)) return;
    const auto& rules = task.settings.events.columns;
    auto known = shadowed != nullptr ? shadowed->shadow.columns : followed_columns(*table);
    // The table may have no definition yet.
    known.insert(known.end(), parsed.catalog_columns.begin(), parsed.catalog_columns.end());
    // An operand may be a keyword, and columns.include would treat that as a left-out column. So an
    // unknown name counts as a column only if a rule hides it more than the table's other columns.
    const auto is_keyword = [&](const std::string& each) {
        return !is_create && !base::contains_in_any_case(known, each) &&
               (!may_have_column(*table, each) ||
                shown_of(rules, *table, each) >= shown_of(rules, *table, "?"));
    };
    auto computed = parsed.computed_columns;
    for (auto& each : computed)
        std::erase_if(each.operands, is_keyword);
    for (const auto& each : find_derived_columns(*table, computed, rules)) {
        // pt-online-schema-change and dumps repeat the expressions that were reported.
        if (std::ranges::count(table->rules.derived_columns, each.digest) > 0) continue;
        if (table->is_present || shadowed != nullptr) {
            task.note_doubt(each.warning);
        } else {
            // It matters only if the table is renamed into the capture.
            table->rules.derived_columns = {each.digest};
            task.tables.note_change(*table);
        }
    }
}

void report_ended_inclusions(task_state& task, const table_state& table) {
    const auto& rules = task.settings.events.columns;
    std::vector<std::string> names;
    for (const auto& each : table.relation->columns) {
        if (each.hiding_aliases == 0 || rules.captures(*table.relation, each)) continue;
        auto related = each;
        related.hiding_aliases = 0;
        if (rules.captures(*table.relation, related) &&
            std::ranges::count(table.rules.omitted_columns, each.name) == 0)
            names.push_back(each.name);
    }
    if (names.empty()) return;
    task.note_doubt("the records of " + table.name.text() + " lack " + base::join(names, ", ") +
                    ", because the rules include only names that may be those of another table or "
                    "column; to deliver them, include their present names");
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
