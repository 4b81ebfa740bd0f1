#include "connectors/postgres/sink/kept_rows.hpp"

#include <algorithm>

#include "connectors/postgres/sink/cautions.hpp"

namespace weir::connectors::postgres {
namespace {

// The source's next read repairs only the rows that it still has.
void note_erased_values(table_set& tables, table_feed& feed, const outline_change& change) {
    const auto& options = tables.options();
    const auto& table = feed.table->writer->table();
    for (const auto& each : change.now.columns) {
        const auto* earlier = change.before.find(each.name);
        const bool returns = feed.noted->note.kept_columns.contains(each.name) &&
                             options.evolution != evolution_mode::none;
        const bool is_altered = options.follows_columns() && earlier != nullptr &&
                                earlier->number != 0 &&
                                (earlier->number != each.number ? change.before.id == change.now.id
                                                                : !holds_values(*earlier, each));
        if (!table.index_of(each.name) || !(returns || is_altered)) continue;
        tables.notes().note_difference(
            *feed.noted, "column " + each.name + " of table " + table.name.text() +
                             " may have lost values of rows that its source lacks, because the "
                             "source has changed its type or used its name again; save the rows "
                             "that you need, ");
    }
}

}  // namespace

bool may_keep_rows(const sink_options& options, const table_note& note) {
    return !options.deletes || options.keeps_history() || note.has_skipped_truncate ||
           note.has_skipped_reload;
}

bool keep_columns(table_set& tables, table_feed& feed, const outline_change& change) {
    const auto& options = tables.options();
    if (!change.now.is_exact || !feed.table->writer) return false;
    const auto& table = feed.table->writer->table();
    auto& note = feed.noted->note;
    const auto is_settled = [&](const std::string& name) {
        return !table.index_of(name) || change.now.find(name) != nullptr;
    };
    const bool keeps_rows = may_keep_rows(options, note);
    // A replay reports nothing, because a reset could otherwise never end this problem.
    if (keeps_rows && !feed.is_replaying) note_erased_values(tables, feed, change);
    if (std::erase_if(note.kept_columns, is_settled) > 0) tables.notes().note_change(*feed.noted);
    const auto was_there = [&](const outline_column& each) {
        const auto* earlier = change.before.find(each.name);
        return earlier != nullptr && !earlier->is_absent;
    };
    if (!keeps_rows || std::ranges::all_of(change.now.columns, was_there)) return false;
    bool keeps_any = false;
    for (const auto& each : change.before.columns) {
        if (is_settled(each.name)) continue;
        note.kept_columns.insert(each.name);
        keeps_any = true;
    }
    if (keeps_any) tables.notes().note_change(*feed.noted);
    return keeps_any;
}

}  // namespace weir::connectors::postgres
