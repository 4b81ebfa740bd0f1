#include "connectors/postgres/sink/type_checks.hpp"

#include <algorithm>

#include "connectors/postgres/sink/column_history.hpp"
#include "connectors/postgres/sink/namesakes.hpp"

namespace weir::connectors::postgres {
namespace {

void check_bytes(table_notes& notes, table_feed& feed, const table_outline& outline) {
    if (outline.is_view || !(feed.has_events || feed.noted->is_copy)) return;
    for (const auto& each : encoded_bytes_of(outline, feed.table->writer->table()))
        notes.note_difference(*feed.noted, each);
}

std::string difference_in(const target_column& column) {
    if (column.family == type_family::interval) return "no fractions of a second";
    if (column.family == type_family::timestamp) return "times of another zone than UTC";
    return "another notation than this sink's";
}

// Another program has written the table's earlier rows, as before a takeover.
void check_notations(table_set& tables, table_feed& feed, const table_outline& outline) {
    auto& notes = tables.notes();
    const bool is_owned = std::ranges::any_of(feed.table->feeds, [](const table_feed* each) {
        return each->noted != nullptr && each->noted->note.is_owned;
    });
    if (is_owned || notes.began_earlier() || outline.is_exact) return;
    const auto& table = feed.table->writer->table();
    const bool finds_rows =
        tables.options().inserts != insert_mode::insert || tables.options().deletes;
    for (const auto& each : outline.columns) {
        const auto index = table.index_of(each.name);
        if (!index || !has_several_notations(each, table.columns[*index])) continue;
        const auto& column = table.columns[*index];
        auto text = "the earlier rows of table " + table.name.text() + " may have " +
                    difference_in(column) + " in column " + each.name;
        if (!finds_rows || std::ranges::count(outline.key, each.name) == 0) {
            tables.warn_once(text);
            continue;
        }
        const auto remedy = column.cast_type == each.type
                                ? "if the topic still has all rows, empty the table, "
                                : "change its type to " + each.type + ", ";
        notes.note_difference(*feed.noted,
                              text.append(", so changes may miss them; ").append(remedy));
    }
}

void check_changes(table_notes& notes, table_feed& feed, const outline_change& change,
                   const evolution_plan& plan) {
    const auto& stored = feed.table->writer->table();
    const bool is_captured = feed.has_events || feed.noted->is_copy;
    for (const auto& each : undone_roundings_of(change, stored, is_captured))
        notes.forget_difference(*feed.noted, each);
    for (const auto& each : roundings_of(change, stored, is_captured))
        notes.note_difference(*feed.noted, each);
    auto& history = feed.noted->note.history;
    auto next = history;
    note_copies(plan.copied_aliases, next);
    next = next_history(std::move(next), change, stored, feed.has_events || change.now.is_view);
    for (const auto& each : uncopied_aliases_of(change, stored, next, plan.copied_aliases))
        notes.note_difference(*feed.noted, each);
    if (next == history) return;
    history = std::move(next);
    notes.note_change(*feed.noted);
}

bool has_zone(const outline_column* column) {
    return column != nullptr && column->base_type().ends_with("with time zone");
}

void check_zones(table_set& tables, table_feed& feed, const outline_change& change,
                 bool needs_former_zone) {
    // After an undo, the table keeps the wrong times in its deleted and historical rows.
    const bool is_rewritten = tables.options().deletes && !tables.options().keeps_history() &&
                              (feed.has_events || change.now.is_view);
    const auto is_mended = [&](const auto& each) {
        const auto* column = change.now.find(each);
        return column == nullptr || (is_rewritten && has_zone(column));
    };
    auto& zoned = feed.noted->note.zoned_columns;
    bool has_changed = std::erase_if(zoned, is_mended) > 0;
    for (const auto& each : zoned_columns_of(change, feed.table->writer->table())) {
        if (!needs_former_zone || has_zone(change.before.find(each)))
            has_changed |= zoned.insert(each).second;
    }
    if (!has_changed) return;
    tables.notes().note_change(*feed.noted);
    // Records that return to a former type must be checked again.
    feed.mappings.clear();
}

}  // namespace

std::vector<column_limit> limits_for(const table_feed& feed, const weir_record& record,
                                     const sink_options& options) {
    if (!feed.outline) return {};
    return limits_of(feed.table->writer->table(),
                     as_configured(*feed.outline, options, feed.stored.topic),
                     {.checks_rounding = feed.stored.source.schema.empty(),
                      .knows_padding = feed.outline->is_exact || is_from_mysql(record)});
}

void check_values(table_notes& notes, table_feed& feed, const row_mapping& mapping, sink_row row) {
    if (!feed.noted->is_copy) return;
    for (const auto& limit : mapping.limits()) {
        const auto& cell = row[limit.column];
        if (cell.is != cell_state::text || !limit.is_exceeded_by(cell.text())) continue;
        const auto& table = feed.table->writer->table();
        const auto& column = table.columns[limit.column];
        notes.note_difference(*feed.noted, "column " + column.name + " of table " +
                                               table.name.text() + " has the type " +
                                               column.declared_type + ", which has " +
                                               std::string(limit.loss()) + "; ");
    }
}

void check_existing_columns(table_set& tables, table_feed& feed, const outline_change& change) {
    for (const auto& each : mismatches_of(change, feed.table->writer->table()))
        tables.notes().note_difference(*feed.noted, each);
    check_zones(tables, feed, change, false);
}

void check_types(table_set& tables, table_feed& feed, const outline_change& change,
                 const evolution_plan& plan) {
    if (!tables.is_shared(feed)) check_changes(tables.notes(), feed, change, plan);
    if (change.now.is_view || !feed.has_events) check_zones(tables, feed, change, true);
    check_bytes(tables.notes(), feed, change.now);
    check_notations(tables, feed, change.now);
}

}  // namespace weir::connectors::postgres
