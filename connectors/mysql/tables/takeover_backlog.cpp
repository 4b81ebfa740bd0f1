#include "connectors/mysql/tables/takeover_backlog.hpp"

#include <algorithm>
#include <array>
#include <ranges>
#include <set>

#include "connectors/mysql/server/catalog.hpp"
#include "connectors/mysql/source/pattern_scope.hpp"

namespace weir::connectors::mysql {
namespace {

// Whether the statement drops or renames a column of message.key.columns.
bool removes_chosen_key(const task_state& task, const table_name& table, const statement& parsed) {
    const auto is_chosen = [&](const std::string& column) {
        const std::array<std::string_view, 3> name = {table.database, table.table, column};
        return std::ranges::any_of(task.settings.events.keys, [&](const auto& rule) {
            return std::ranges::any_of(rule.patterns,
                                       [&](const auto& each) { return each.matches(name); });
        });
    };
    return std::ranges::any_of(parsed.dropped_columns, is_chosen) ||
           std::ranges::any_of(std::views::keys(parsed.renamed_columns), is_chosen);
}

// Reports the tables that the statement removes while their topics need a read.
void report_unread_drops(task_state& task, const statement& parsed) {
    const bool drops = parsed.is == verb::drop || parsed.is == verb::drop_database;
    auto names = drops ? parsed.tables : std::vector<table_name>();
    for (const auto& former : std::views::keys(parsed.renames)) {
        if (std::ranges::count(std::views::values(parsed.renames), former) == 0)
            names.push_back(former);
    }
    for (const auto& name : names) {
        const auto* table = task.tables.find(name);
        // The return of a listed table replaces the rows of its copies.
        if (table == nullptr || task.listed_tables.contains(name)) continue;
        const bool needs_read = std::ranges::any_of(table->reads, &pending_read::is_required) ||
                                (table->topic.was_truncated && !table->topic.difference.empty());
        if (needs_read && table->topic.has_any_records())
            task.note_doubt("the new offset is followed by DDL that requires a read of table " +
                            name.text() +
                            ", which was dropped or renamed, so its copies may lack "
                            "rows or values");
    }
}

// The source has not seen the tables that a database had before its drop.
void report_dropped_database(task_state& task, const statement& parsed) {
    if (parsed.is != verb::drop_database || !may_match_database(task.settings.tables, parsed.name))
        return;
    task.note_doubt("the new offset is followed by the drop of database " + parsed.name +
                    ", so a later table may join the rows of a dropped one; delete the topics of "
                    "its tables, and reset the source if the database exists again");
}

// The source may know neither the columns that such a statement moves, nor their earlier names.
void report_moved_columns(task_state& task, const statement& parsed) {
    auto names = parsed.tables;
    if (parsed.model) names.push_back(*parsed.model);
    for (const auto& [former, name] : parsed.renames)
        names.insert(names.end(), {former, name});
    const auto is_rename = [](const auto& each) { return each.first != each.second; };
    const bool moves_columns = !parsed.renames.empty() ||
                               std::ranges::any_of(parsed.renamed_columns, is_rename) ||
                               parsed.model || (parsed.is == verb::alter && names.size() == 2);
    if (!moves_columns || !task.hides_columns()) return;
    const auto is_unknown = [&](const table_name& name) {
        if (parsed.precedes_takeover) return task.settings.captures(name);
        const auto* table = task.tables.find(name);
        return table != nullptr && table->topic.has_records && has_unknown_key(task, *table);
    };
    const auto captured = std::ranges::find_if(names, is_unknown);
    if (captured == names.end()) return;
    task.note_doubt("the new offset is followed by DDL that renames or copies table " +
                    captured->text() +
                    " or a column of it, so records may have hidden values in clear; check the "
                    "column rules");
}

// Gives a state to each table that is gone but may pass its column rules on.
void add_unlisted_tables(task_state& task, const statement& parsed) {
    if (!task.settings.has_column_rules()) return;
    auto names = parsed.is == verb::alter ? parsed.tables : std::vector<table_name>();
    if (parsed.model) names.push_back(*parsed.model);
    for (const auto& name : names) {
        if (task.settings.captures(name)) task.tables.entry(name);
    }
}

// Remembers that the topics of dropped or renamed tables have records.
void note_vacated_names(task_state& task, table_events& events, const statement& parsed) {
    auto names = parsed.is == verb::drop ? parsed.tables : std::vector<table_name>();
    // EXCHANGE PARTITION replaces the rows of its second table.
    if (parsed.is == verb::alter && parsed.tables.size() == 2)
        names.push_back(parsed.tables.back());
    std::set<table_name> given;  // such a name has had no records before the statement
    for (const auto& [former, name] : parsed.renames) {
        if (!given.contains(former)) names.push_back(former);
        given.insert(name);
    }
    for (const auto& name : names) {
        if (!task.settings.captures(name)) continue;
        auto& table = task.tables.entry(name);
        if (table.id != 0) continue;
        table.topic.has_records = true;
        events.remove(table, "dropped");
        task.tables.note_change(table);
    }
}

}  // namespace

bool has_unknown_key(const task_state& task, const table_state& table) {
    return task.stored.taken_at && !table.definition;
}

void report_taken_keys(task_state& task, const table_state& table) {
    if (!task.stored.taken_at || !table.topic.has_records ||
        task.settings.events.format == cdc::event_format::exact)
        return;
    for (const auto index : table.record_key) {
        const auto& column = table.definition->columns[index];
        const bool has_fraction = column.kind == column_kind::timestamp && column.scale > 0;
        if (has_fraction || column.kind == column_kind::float32)
            task.note_doubt(
                "column " + column.name + " of table " + table.name.text() +
                " is in the key, and Debezium may write values of its type differently. Rows with "
                "such keys change partitions, and tombstones miss them");
    }
}

result<> suspect_new_key(task_state& task, table_state& table, statement& parsed) {
    if (!table.topic.has_records) return {};
    if (table.definition) {
        if (parsed.may_change_key && table.topic.has_assumed_key)
            parsed.effect = row_effect::replaces_rows;
        return {};
    }
    const bool drops_column = !parsed.dropped_columns.empty();
    // MySQL takes a dropped column out of the key. MariaDB refuses to drop a part of it.
    if (has_unknown_key(task, table))
        parsed.may_change_key |= (drops_column && !task.facts.is_mariadb) || parsed.converts_text ||
                                 removes_chosen_key(task, table.name, parsed);
    const bool may_change_index = parsed.adds_unique_index || parsed.drops_index || drops_column ||
                                  !parsed.dropped_constraints.empty() ||
                                  !parsed.modified_columns.empty();
    if (!may_change_index) return {};
    // Without a primary key, a unique index gives records their key.
    const auto is_keyed = has_primary_key(*task.server, table.name);
    if (!is_keyed) return pass(is_keyed);
    parsed.may_change_key |= !*is_keyed;
    // A later statement may add that primary key.
    table.topic.has_assumed_key |= *is_keyed;
    task.tables.note_change(table);
    return {};
}

void resume_dropped(task_state& task, table_events& events, table_state& table) {
    events.resume(table);
    task.note_doubt("the new offset is followed by the creation or by changes of table " +
                    table.name.text() +
                    ", which was dropped, so its copies may differ from its last rows");
}

void prepare_renames(task_state& task, const statement& parsed) {
    if (!parsed.precedes_takeover) return;
    const auto former_names = std::views::keys(parsed.renames);
    for (const auto& [former, name] : parsed.renames) {
        // The original table may have had cascades that the catalog no longer shows.
        if (auto* original = task.tables.find_shadowed(former)) original->shadow.safe_name.clear();
        // The name was free, so the records that the takeover has assumed do not exist.
        auto* listed = task.tables.find(name);
        if (listed != nullptr && !listed->definition && !parsed.may_be_temporary &&
            !listed->ddl.may_be_renamed && std::ranges::count(former_names, name) == 0)
            listed->topic.has_records = false;
    }
}

void prepare_tables(task_state& task, table_events& events, const statement& parsed) {
    report_moved_columns(task, parsed);
    if (!parsed.precedes_takeover) return;
    report_unread_drops(task, parsed);
    report_dropped_database(task, parsed);
    add_unlisted_tables(task, parsed);
    note_vacated_names(task, events, parsed);
}

}  // namespace weir::connectors::mysql
