#include "connectors/postgres/sink/namesakes.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "connect/cdc/event_parts.hpp"
#include "connect/data/row_form.hpp"

namespace weir::connectors::postgres {
namespace {

bool has_other_format(const table_feed& feed, const table_feed& other) {
    const auto& source = feed.stored.source;
    return other.has_events && other.stored.source.table == source.table &&
           other.stored.source.schema.empty() != source.schema.empty() && other.table != feed.table;
}

void set_superseded(table_notes& notes, table_feed& feed, std::int64_t time_ms) {
    auto& known = feed.noted->note.superseded_ms;
    if ((known == 0) == (time_ms == 0)) return;
    known = time_ms;
    notes.note_change(*feed.noted);
}

database_result<std::string> find_folded_namesake(sql_session& target, table_set& tables,
                                                  const table_feed& feed,
                                                  const outline_change& change) {
    const auto& name = feed.table->name;
    const auto describe = [](const std::string& existing, const std::string& wanted) {
        return "the target has " + existing + ", but the source calls it " + wanted +
               "; set quote.identifiers = false to write names in lower case, or create " + wanted;
    };
    if (!feed.table->writer) {
        const target_name folded = {base::lower(name.schema), base::lower(name.table)};
        const auto is_copy = [&](const table_feed* each) { return each->table->name == folded; };
        if (folded == name || std::ranges::any_of(tables.all_feeds(), is_copy)) return "";
        const auto found = read_target_table(target, folded);
        if (!found) return std::unexpected(found.error());
        return *found ? describe("table " + folded.text(), name.quoted()) : "";
    }
    const auto& table = feed.table->writer->table();
    for (const auto& each : change.now.columns) {
        const auto folded = base::lower(each.name);
        if (!table.index_of(each.name) && table.index_of(folded) && !change.before.find(folded))
            return describe("column " + folded + " in table " + name.text(),
                            connection::identifier(each.name));
    }
    return "";
}

// ByLogicalTableRouter adds a field that keeps the keys of the tables apart.
bool has_added_key_field(const weir_record& record) {
    const auto& key = data::row_form(record.key).row();
    if (key.kind != WEIR_MAP) return false;
    const auto members = data::items(key);
    for (std::size_t at = 0; at < members.size(); at += 2) {
        if (data::find_field(data::row_form(record.value).row(), data::text(members[at])) ==
            nullptr)
            return true;
    }
    return false;
}

}  // namespace

void report_shared_table(table_set& tables, table_feed& feed) {
    const auto& stored = feed.stored;
    if (!tables.is_shared(feed)) return;
    tables.warn_once(
        "several source tables or topics write to table " + stored.target.text() +
        ", so rows with the same key overwrite each other, and columns are only added");
    if (!tables.options().has_default_table || !stored.source.schema.empty() ||
        !feed.noted->is_copy)
        return;
    tables.notes().note_difference(*feed.noted, shared_table_text(stored, "another one"));
}

void report_merged_databases(table_set& tables, table_feed& feed, const weir_record& record) {
    if (!feed.stored.source.schema.empty() || !tables.options().has_default_table) return;
    auto& known = feed.noted->note.database;
    const auto database = source_member(record, "db");
    if (database == known || !feed.noted->is_copy || !is_from_mysql(record)) return;
    if (!known.empty()) {
        if (tables.options().key_fields.empty() && has_added_key_field(record)) return;
        tables.notes().note_difference(
            *feed.noted, "topic " + feed.stored.topic +
                             " has tables of several databases, so rows with the same key "
                             "overwrite each other in " +
                             feed.stored.target.text() +
                             "; add {database} to the source's topic and set table = \"{topic}\" "
                             "to separate them, or set table = \"{table}\" to merge them, ");
        return;
    }
    known = database;
    tables.notes().note_change(*feed.noted);
}

// A source whose topics were renamed has two feeds too, but they have the same origin.
void report_merged_sources(table_set& tables, table_feed& feed) {
    const auto source_of = [](const table_feed& each) {
        const std::string_view origin = each.noted->note.origin;
        return origin.substr(0, origin.rfind('/'));
    };
    const auto is_of_other_source = [&](const table_feed* each) {
        return each->noted != nullptr && !each->noted->has_left && !source_of(*each).empty() &&
               source_of(*each) != source_of(feed);
    };
    tables.notes().set(*feed.noted, &table_note::is_of_mysql);
    if (tables.options().has_default_table && feed.noted->is_copy &&
        std::ranges::any_of(feed.table->feeds, is_of_other_source))
        tables.notes().note_difference(*feed.noted, shared_table_text(feed.stored, "another one"));
}

// Events of the former format may arrive later from other partitions, so their times decide.
database_result<void> follow_format(table_set& tables, table_feed& feed, std::int64_t record_ms) {
    feed.last_event_ms = std::max(feed.last_event_ms, record_ms);
    for (auto& other : tables.feeds_of(feed.stored.topic)) {
        if (!has_other_format(feed, other)) continue;
        if (auto found = tables.find_note(other); !found) return found;
        const auto other_ms = std::max(other.last_event_ms, feed.noted->note.superseded_ms);
        const bool is_later = feed.last_event_ms >= other_ms;
        set_superseded(tables.notes(), feed, is_later ? 0 : other_ms);
        set_superseded(tables.notes(), other, is_later ? feed.last_event_ms : 0);
    }
    return {};
}

database_result<void> check_folded_names(sql_session& target, table_set& tables, table_feed& feed,
                                         const outline_change& change) {
    const auto found = find_folded_namesake(target, tables, feed, change);
    if (!found) return std::unexpected(found.error());
    if (found->empty()) return {};
    if (change.now.is_exact) return obstacle(*found);
    // Pipelines with Debezium's events must keep running.
    tables.notes().note_difference(*feed.noted, *found + "; ");
    return {};
}

}  // namespace weir::connectors::postgres
