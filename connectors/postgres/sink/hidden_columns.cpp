#include "connectors/postgres/sink/hidden_columns.hpp"

#include <algorithm>
#include <utility>

#include "base/text/lists.hpp"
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

hidden_columns::hiding hidden_columns::hiding_of(const noted_table& table,
                                                 const std::string& name) const {
    hiding out;
    for (const auto& topic : table.note.inputs) {
        const auto step = host_.hiding_of(topic, name);
        if (step != WEIR_FIELD_CLEAR) ++out.topics;
        // Only a reset removes the values of some topics and keeps those of the others.
        out.is_excluded &= step == WEIR_FIELD_EXCLUDED;
    }
    return out;
}

void hidden_columns::follow_options(noted_table& table) {
    auto& columns = table.note.hidden_columns;
    for (auto& [name, hidden_topics] : table.note.written_columns) {
        const auto now = hiding_of(table, name);
        const auto stored = options_.stored_name(name);
        if (now.topics > hidden_topics) {
            columns[stored].step = now.is_excluded ? WEIR_FIELD_EXCLUDED : WEIR_FIELD_MASKED;
            continue;
        }
        if (std::exchange(hidden_topics, now.topics) != now.topics) notes_.note_change(table);
        if (columns.contains(stored)) columns[stored].step = WEIR_FIELD_CLEAR;
    }
    std::erase_if(columns, [&](const auto& each) {
        const auto& [name, column] = each;
        return !column.is_of_source && column.step == WEIR_FIELD_CLEAR &&
               options_.writes(table.stored.topic, name);
    });
}

void hidden_columns::note_definition(table_set& tables, table_feed& feed,
                                     const table_outline& now) {
    auto& note = feed.noted->note;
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
            // A back-fill masks the values of the column itself.
            if (is_masked && copy == &feed)
                hide_former_names(*copy->noted, later->name);
            else if (is_masked || std::ranges::count(now.omitted, each.number) > 0)
                hide(*copy->noted, each.name, true);
        }
    }
}

void hidden_columns::note_input(noted_table& table, std::string_view topic) {
    if (table.note.inputs.contains(topic)) return;
    table.note.inputs.emplace(topic);
    for (auto& [name, hidden_topics] : table.note.written_columns) {
        if (host_.hiding_of(topic, name) != WEIR_FIELD_CLEAR) ++hidden_topics;
    }
    notes_.note_change(table);
}

bool hidden_columns::note_columns(table_feed& feed, const table_outline& now,
                                  std::span<const std::string> omitted) {
    auto& table = *feed.noted;
    auto& note = table.note;
    const auto hidden = note.hidden_columns.size();
    const auto note_written = [&](const outline_column& column) {
        // The sink writes a key column whatever its steps do to the value.
        if (note.written_columns.contains(column.name) ||
            std::ranges::count(now.key, column.name) > 0)
            return;
        note.written_columns[column.name] = hiding_of(table, column.name).topics;
        notes_.note_change(table);
    };
    const auto input = note.inputs.size() == 1 ? *note.inputs.begin() : "";
    // An earlier release has stored only the outline.
    if (feed.outline && note.written_columns.empty())
        std::ranges::for_each(feed.outline->columns, note_written);
    for (const auto& [name, hidden_topics] : note.written_columns) {
        if (hidden_topics > 0 && hidden_topics == std::ssize(note.inputs)) continue;
        if (now.find(name) != nullptr || std::ranges::count(omitted, name) > 0) continue;
        if (!note.absent_columns.insert(name).second) continue;
        notes_.note_change(table);
        if (host_.may_exclude(input, name)) hide(table, name, true);
    }
    for (const auto& each : now.columns) {
        note_written(each);
        if (note.absent_columns.erase(each.name) == 0) continue;
        notes_.note_change(table);
        const auto found = note.hidden_columns.find(options_.stored_name(each.name));
        if (found == note.hidden_columns.end()) continue;
        found->second.is_of_source = false;
        if (found->second.step == WEIR_FIELD_CLEAR) note.hidden_columns.erase(found);
    }
    return note.hidden_columns.size() != hidden;
}

bool hidden_columns::note_excluded(noted_table& table, std::string_view names) {
    const auto hidden = table.note.hidden_columns.size();
    for (const auto name : base::split(names, '\n')) {
        if (table.note.absent_columns.contains(std::string(name)))
            hide(table, std::string(name), true);
    }
    return table.note.hidden_columns.size() != hidden;
}

void hidden_columns::skip(noted_table& table, const std::string& name) {
    if (!table.note.skipped_columns.insert(name).second) return;
    notes_.note_change(table);
    if (table.note.is_written) hide(table, name, false);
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
