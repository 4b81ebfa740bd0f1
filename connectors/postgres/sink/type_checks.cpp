#include "connectors/postgres/sink/type_checks.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "base/text/numbers.hpp"
#include "connect/cdc/types/oids.hpp"
#include "connectors/postgres/sink/column_history.hpp"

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

bool loses_spaces(const target_column& column, std::string_view text) {
    // The modifier counts the four bytes of a value's header.
    const auto length_max = column.modifier - 4;
    if (length_max < 0 || std::ssize(text) <= length_max || !text.ends_with(' ')) return false;
    if (column.cast_type != "character varying") return false;
    const auto length =
        std::ranges::count_if(text, [](char each) { return (each & 0xc0) != 0x80; });
    const auto spaces =
        std::ssize(text) - std::ssize(text.substr(0, text.find_last_not_of(' ') + 1));
    return length > length_max && length - spaces <= length_max;
}

// Whether a digit other than 0 follows the first `kept` digits after the point.
bool has_longer_fraction(std::string_view text, int kept) {
    const auto point = text.find('.');
    if (point == text.npos) return false;
    const auto digits =
        text.substr(point + 1, text.find_first_not_of("0123456789", point + 1) - point - 1);
    return digits.find_first_not_of('0', static_cast<std::size_t>(kept)) != digits.npos;
}

// A negative scale rounds to tens, hundreds and so on.
bool exceeds_scale(std::string_view text, int scale) {
    const auto whole = text.substr(0, text.find('.'));
    const auto zeros = std::min(whole.size(), static_cast<std::size_t>(std::max(-scale, 0)));
    return whole.find_first_of("123456789", whole.size() - zeros) != whole.npos ||
           has_longer_fraction(text, std::max(scale, 0));
}

// Whether Postgres would print another number than `text`.
template <class Real>
bool exceeds_precision(std::string_view text) {
    const auto stored = base::parse_number<Real>(text);
    if (!stored || !std::isfinite(*stored)) return false;
    char digits[32];
    const std::string_view printed(
        digits,
        std::to_chars(digits, std::end(digits), *stored, std::chars_format::scientific).ptr);
    return base::parse_number<long double>(printed) != base::parse_number<long double>(text);
}

bool is_rounded(const target_column& column, const table_outline& outline, std::string_view text) {
    const auto source_is = [&](std::string_view type) {
        const auto* source = outline.find(column.name);
        return source != nullptr && source->base_type().starts_with(type);
    };
    switch (column.family) {
        case type_family::timestamp:
        case type_family::time:
        case type_family::interval:
            // The modifier of an interval has its fields in the upper half.
            return column.modifier >= 0 && has_longer_fraction(text, column.modifier & 0xffff);
        case type_family::date:
            return text.find_first_of("123456789", text.find_first_of(" T")) != text.npos &&
                   source_is("timestamp");
        case type_family::decimal: {
            const auto digits = connect::cdc::numeric_digits_of(column.modifier);
            return digits && exceeds_scale(text, digits->scale);
        }
        default:
            if (column.cast_type == "real")
                return !source_is("real") && exceeds_precision<float>(text);
            return column.cast_type == "double precision" && !source_is("double") &&
                   !source_is("real") && exceeds_precision<double>(text);
    }
}

}  // namespace

void check_values(table_notes& notes, table_feed& feed, sink_row row) {
    if (!feed.noted->is_copy || !feed.outline) return;
    const auto& table = feed.table->writer->table();
    const bool checks_rounding = feed.stored.source.schema.empty();
    const auto note = [&](const target_column& column, const char* loss) {
        notes.note_difference(*feed.noted, "column " + column.name + " of table " +
                                               table.name.text() + " has the type " +
                                               column.declared_type + ", which has " + loss +
                                               "; widen it; ");
    };
    for (std::size_t index = 0; index < table.columns.size(); ++index) {
        const auto& column = table.columns[index];
        if (row[index].is != cell_state::text) continue;
        if (checks_rounding && is_rounded(column, *feed.outline, row[index].text()))
            note(column, "rounded a value");
        if (!loses_spaces(column, row[index].text())) continue;
        // The padding of char(n) has no meaning.
        const auto* source = feed.outline->find(column.name);
        if (source != nullptr && source->base_type().starts_with("character(")) continue;
        note(column, "cut trailing spaces off a value");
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
