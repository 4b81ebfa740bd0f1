#include "connectors/postgres/sink/hidden_columns.hpp"

#include <algorithm>
#include <utility>

#include "base/text/lists.hpp"
#include "connect/data/reload_headers.hpp"
#include "connectors/postgres/sink/kept_rows.hpp"
#include "connectors/postgres/sink/table_set.hpp"

namespace weir::connectors::postgres {
namespace {

const outline_column* same_column(const outline_column& column, const table_outline& in) {
    const auto found = std::ranges::find(in.columns, column.number, &outline_column::number);
    return column.number == 0 || found == in.columns.end() ? nullptr : &*found;
}

void note_renames(const outline_change& change, table_note& note) {
    column_renames renames;
    for (const auto& each : change.before.columns) {
        const auto* later = same_column(each, change.now);
        if (later != nullptr && later->name != each.name) renames[each.name] = later->name;
    }
    for (auto& [former, present] : note.former_names) {
        if (renames.contains(present)) present = renames[present];
    }
    note.former_names.merge(renames);
    for (const auto& each : change.now.columns)
        note.former_names.erase(each.name);
}

}  // namespace

void hidden_columns::follow_column(noted_table& table, const std::string& name) {
    auto& columns = table.note.hidden_columns;
    auto remedy = table.note.written.remedy_for(name, notes_.facts_of(table));
    if (remedy == clear_value_remedy::drop && notes_.shares_column(table, name))
        remedy = clear_value_remedy::reset;
    const auto stored = options_.stored_name(name);
    if (remedy == clear_value_remedy::none && !columns.contains(stored)) return;
    auto& column = columns[stored];
    column.remedy = remedy;
    if (remedy == clear_value_remedy::none && !column.is_of_source &&
        options_.writes(table.stored.topic, name))
        columns.erase(stored);
}

void hidden_columns::follow_options(noted_table& table) {
    if (table.note.written.note_steps(notes_.facts_of(table))) notes_.note_change(table);
    for (const auto& each : table.note.written.all())
        follow_column(table, each);
    std::erase_if(table.note.hidden_columns, [&](const auto& each) {
        const auto& [name, column] = each;
        return !column.is_of_source && column.remedy == clear_value_remedy::none &&
               options_.writes(table.stored.topic, name);
    });
}

void hidden_columns::note_definition(table_set& tables, table_feed& feed,
                                     const table_outline& now) {
    auto& note = feed.noted->note;
    // From now on, definitions say what is hidden.
    const auto written = std::exchange(note.written, {});
    for (const auto& each : written.all()) {
        if (!now.omitted.empty() && written.has(each) && now.find(each) == nullptr)
            hide(*feed.noted, each, true);
    }
    feed.noted->row_schemas.clear();
    for (auto& [name, each] : note.hidden_columns)
        each.is_of_source |= std::exchange(each.remedy, {}) != clear_value_remedy::none;
    for (const auto& each : now.columns) {
        const auto found = note.hidden_columns.find(options_.stored_name(each.name));
        if (found != note.hidden_columns.end() && found->second.is_of_source)
            note.hidden_columns.erase(found);
    }
    if (!feed.outline || feed.outline->id != now.id) return;
    note_renames({*feed.outline, now}, note);
    for (auto* copy : tables.all_feeds()) {
        if (!copy->outline || copy->noted == nullptr || copy->outline->id != now.id) continue;
        if (copy != &feed && (note.origin.empty() || copy->noted->note.origin != note.origin))
            continue;
        for (const auto& each : copy->outline->columns) {
            const auto* later = same_column(each, now);
            const bool is_masked = later != nullptr && later->is_hidden && !each.is_hidden;
            if (is_masked && copy == &feed)
                note_mask(feed, later->name);
            else if (is_masked || std::ranges::count(now.omitted, each.number) > 0)
                hide(*copy->noted, each.name, true);
        }
    }
}

void hidden_columns::note_columns(noted_table& table, const std::string& topic,
                                  std::span<const std::string_view> names) {
    for (const auto& each : table.note.written.note_row(topic, names, notes_.facts_of(table))) {
        // Otherwise each new topic would take time for all the others.
        const bool is_lost = std::ranges::count(names, each) == 0;
        if (is_lost || table.note.hidden_columns.contains(options_.stored_name(each)))
            follow_column(table, each);
        notes_.note_change(table);
    }
}

void hidden_columns::note_row(noted_table& table, std::string_view topic,
                              const row_mapping& mapping) {
    const auto* schema = mapping.shape().schema;
    const auto known = table.row_schemas.find(topic);
    if (schema == nullptr || (known != table.row_schemas.end() && known->second == schema)) return;
    table.row_schemas[std::string(topic)] = schema;
    note_columns(table, std::string(topic), mapping.value_names());
}

void hidden_columns::note_outline(noted_table& table, const table_outline& outline) {
    if (outline.is_exact || !table.note.written.empty()) return;
    std::vector<std::string_view> names;
    for (const auto& each : outline.columns) {
        if (std::ranges::count(outline.key, each.name) == 0) names.push_back(each.name);
    }
    note_columns(table, table.stored.topic, names);
}

void hidden_columns::note_excluded(noted_table& table, const std::string& topic,
                                   std::string_view names) {
    for (const auto each : base::split(names, '\n')) {
        const std::string name(each);
        if (!table.note.written.note_excluded(topic, name)) continue;
        follow_column(table, name);
        notes_.note_change(table);
    }
}

void hidden_columns::skip(noted_table& table, const std::string& name) {
    if (!table.note.skipped_columns.insert(name).second) return;
    notes_.note_change(table);
    if (table.note.is_written) hide(table, name, false);
}

// A back-fill masks the values of the column itself, but only in the rows that the source has.
void hidden_columns::note_mask(table_feed& feed, const std::string& name) {
    auto& table = *feed.noted;
    hide_former_names(table, name);
    const auto& topic = table.stored.topic;
    if (!table.note.is_written || !may_keep_rows(options_, table.note)) return;
    const bool is_known = name != connect::data::any_column;
    if (is_known && !options_.writes(topic, name)) return;
    notes_.note_difference(table, (is_known ? "column " + name : "a column") + " of table " +
                                      table.stored.target.text() +
                                      " is now hidden, but rows that its source lacks may keep "
                                      "their clear values; to remove those rows, save the "
                                      "ones that you need, delete the topic " +
                                      topic + ", run `weir snapshot` for its table, ");
}

void hidden_columns::hide(noted_table& table, const std::string& name, bool is_of_source) {
    table.note.hidden_columns[options_.stored_name(name)].is_of_source = is_of_source;
    notes_.note_change(table);
    hide_former_names(table, name);
}

void hidden_columns::hide_former_names(noted_table& table, const std::string& name) {
    for (const auto& [former, present] : table.note.former_names) {
        if (present != name) continue;
        table.note.hidden_columns[options_.stored_name(former)].is_of_source = true;
        notes_.note_change(table);
    }
}

}  // namespace weir::connectors::postgres
