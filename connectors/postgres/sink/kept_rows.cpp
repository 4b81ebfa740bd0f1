#include "connectors/postgres/sink/kept_rows.hpp"

#include <algorithm>

#include "base/text/lists.hpp"
#include "base/text/numbers.hpp"
#include "connectors/postgres/sink/cautions.hpp"

namespace weir::connectors::postgres {
namespace {

// "numeric(6,2)" has 4 digits before the point and 2 after it. A length counts as `whole`.
struct sized_type {
    std::string name;
    int whole = 0;
    int fraction = 0;
};

sized_type sized(std::string_view type) {
    if (type == "smallint") return {"numeric", 5};
    if (type == "integer") return {"numeric", 10};
    if (type == "bigint") return {"numeric", 19};
    if (type == "date") return {"timestamp without time zone"};
    const auto open = type.find('(');
    const auto close = type.find(')', open);
    if (close == type.npos) return {std::string(type)};
    const auto parts = base::split(type.substr(open + 1, close - open - 1), ',');
    const auto number = [&](std::size_t at) {
        return at < parts.size() ? base::parse_number<int>(parts[at]).value_or(0) : 0;
    };
    return {std::string(type.substr(0, open)).append(type.substr(close + 1)), number(0) - number(1),
            number(1)};
}

// Whether Postgres converts each value to the second type as MySQL does, and without a loss.
bool holds_values(const outline_column& before, const outline_column& now) {
    if (before.has_type_of(now)) return true;
    const auto from = sized(before.type);
    // Postgres writes the text of most types in its own way, and pads bits on the right.
    if (now.type == "text") return from.name == "numeric" || from.name == "character varying";
    if (from.name == "bit") return false;
    if (widens({before.type, now.type})) return true;
    // The size of an integer type says what it needs, and not what it can hold.
    if (!now.type.contains('(')) return false;
    const auto to = sized(now.type);
    // The text of a number may also have a sign, a zero before the point, and the point.
    if (from.name == "numeric" && to.name == "character varying")
        return to.whole >=
               1 + std::max(from.whole, 1) + (from.fraction > 0 ? 1 + from.fraction : 0);
    return to.name == from.name && to.whole >= from.whole && to.fraction >= from.fraction;
}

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
