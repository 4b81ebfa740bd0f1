#include "connectors/postgres/source/table_reading.hpp"

#include <algorithm>

#include "connect/cdc/events/record_key.hpp"
#include "connect/cdc/options/key_steps.hpp"
#include "connectors/postgres/source/publication/table_drift.hpp"

namespace weir::connectors::postgres {
namespace {

// The first release that reads a part of a table by its pages.
constexpr std::int32_t version_with_ranges = 140000;

std::function<bool(const relation&, const column&)> kept_columns(const source_settings& settings) {
    return [&settings](const relation& of, const column& each) {
        return has_column(of, each, settings.events);
    };
}

// With format = "exact", such a table is only ever read whole, after a truncate event.
bool is_replaced_whole(const source_settings& settings, const relation& table) {
    return settings.events.format == event_format::exact &&
           record_key(table, settings.events).empty();
}

// Row security would fail the whole snapshot. Such a table is back-filled once it can be read.
bool is_hidden(const std::vector<table_facts>& tables, const std::string& name) {
    return std::ranges::any_of(tables, [&](const table_facts& each) {
        return each.hides_rows && each.kind == 'r' && each.name() == name;
    });
}

}  // namespace

snapshot_plan plan_rows(const source_settings& settings, const opened_stream& opened,
                        const std::optional<known_tables>& known, const std::vector<oid>& only) {
    const auto& wanted = settings.snapshot;
    const auto& tables = opened.captured.tables;
    plan_options options = {.server_version = opened.server.version,
                            .via_root = opened.captured.via_root,
                            .block_size = opened.server.block_size,
                            .filters = wanted.filters,
                            .statements = wanted.statements,
                            .keep = kept_columns(settings),
                            .only = {},
                            .behind = opened.at.snapshot_at,
                            .sight = opened.sight};
    if (wanted.chunk_rows > 0) options.chunk_rows = static_cast<std::uint64_t>(wanted.chunk_rows);
    for (const auto& each : tables) {
        const bool was_interrupted =
            each.of.schema == options.behind.schema && each.of.table == options.behind.table;
        if (was_interrupted && is_replaced_whole(settings, each.of)) options.behind.pages = {};
    }
    options.only = [&](std::string_view schema, std::string_view table) {
        const auto name = std::string(schema) + "." + std::string(table);
        const bool was_given =
            opened.at.snapshot_at.is_behind(schema, table) && known && known->has(name);
        const bool is_due = only.empty() || std::ranges::any_of(tables, [&](const auto& each) {
                                return each.name() == name && std::ranges::count(only, each.of.id);
                            });
        return !was_given && is_due && !is_hidden(tables, name) && wanted.lists(schema, table);
    };
    if (!wanted.reads_generated) return plan_snapshot(tables, options);
    auto with_generated = tables;
    std::ranges::for_each(with_generated, add_generated);
    return plan_snapshot(with_generated, options);
}

known_tables tables_of_snapshot(const opened_stream& opened) {
    auto out = opened.captured.listed;
    out.tables = list_tables(opened.captured.tables, opened.captured.via_root).tables;
    std::erase_if(out.tables, [&](const known_table& each) {
        return is_hidden(opened.captured.tables, each.name);
    });
    out.listed_at = opened.begins_after;
    return out;
}

void keep_earlier_shapes(const opened_stream& opened, const snapshot_place& place,
                         const known_tables& earlier, known_tables& now) {
    std::set<std::string> names;
    for (const auto& each : opened.captured.tables) {
        if (place.is_behind(each.of.schema, each.of.table) && earlier.has(each.name()))
            names.insert(each.name());
    }
    const auto was_read = [&](const known_table& each) { return names.contains(each.name); };
    std::erase_if(now.tables, was_read);
    if (!names.empty()) now.rules = earlier.rules;
    if (!names.empty()) now.hidings = earlier.hidings;
    std::ranges::copy_if(earlier.tables, std::back_inserter(now.tables), was_read);
    std::ranges::sort(now.tables);
}

bool repairs_table(const source_settings& settings, const opened_stream& opened,
                   const relation& table) {
    if (opened.server.version < version_with_ranges || opened.server.in_recovery) return false;
    return settings.snapshot.repairs && has_existing_rows(settings, opened, table);
}

bool has_existing_rows(const source_settings& settings, const opened_stream& opened,
                       const relation& table) {
    const auto& wanted = settings.snapshot;
    return wanted.mode != snapshot_mode::never && opened.at.snapshot != snapshot_state::none &&
           wanted.lists(table.schema, table.table);
}

const relation* table_to_survey(const source_settings& settings, const opened_stream& opened,
                                const known_tables& known, const table_facts& live) {
    // pgoutput describes the partition as well as its root.
    if (live.kind != 'r') return nullptr;
    const auto before = std::ranges::find(known.tables, live.of.id, &known_table::id);
    const bool is_under_root = live.is_leaf && opened.captured.via_root;
    if (before == known.tables.end() || (!is_under_root && before->name != live.name())) {
        const bool is_captured = settings.tables.captures(live.of.schema, live.of.table);
        return is_captured && !is_under_root ? &live.of : nullptr;
    }
    // Only a survey reads how the table is published.
    auto published = live;
    published.published_since = before->since;
    published.is_member = true;
    if (before->since != 0 && !find_drift(published, *before, {})) return nullptr;
    const auto named = std::ranges::find(opened.captured.tables, before->name, &table_facts::name);
    return named == opened.captured.tables.end() ? &live.of : &named->of;
}

owed_tables find_owed_rows(const source_settings& settings, const opened_stream& opened,
                           const std::optional<known_tables>& known, const backfill_state& left,
                           const earlier_events& earlier, std::set<std::string> owed) {
    const auto& wanted = settings.snapshot;
    const auto& now = opened.captured;
    capture_history history = {.known = known,
                               .left = left,
                               .wants_rows = wanted.mode != snapshot_mode::never &&
                                             opened.at.snapshot == snapshot_state::complete,
                               .can_read = opened.server.version >= version_with_ranges,
                               .only = {},
                               .by_statement = {},
                               .repairs = wanted.repairs,
                               .repairs_rules = earlier.reports_unrepaired,
                               .keep = kept_columns(settings)};
    if (!known && earlier.reports_unrepaired) history.unseen_since = opened.catalog_xmin;
    if (!wanted.only.captures_all()) {
        history.only = [&](std::string_view schema, std::string_view table) {
            return wanted.only.captures(schema, table);
        };
    }
    history.by_statement = [&](std::string_view schema, std::string_view table) {
        const relation of = {.schema = std::string(schema), .table = std::string(table)};
        return text_for(wanted.statements, of) != nullptr;
    };
    history.is_filtered = [&](std::string_view schema, std::string_view table) {
        const relation of = {.schema = std::string(schema), .table = std::string(table)};
        return earlier.reports_unrepaired && (text_for(wanted.filters, of) != nullptr ||
                                              text_for(wanted.statements, of) != nullptr);
    };
    history.uses_table_key = [&](const relation& of) {
        return std::ranges::is_permutation(record_key(of, settings.events), of.key);
    };
    if (known && known->hidings && known->hidings != now.listed.hidings) {
        history.hides_more =
            [&, steps = std::make_shared<key_steps>(settings.key_steps, settings.events),
             events = events_of(settings, opened)](const relation& of) {
                return steps->hides_more(of, events, *known->hidings);
            };
    }
    history.truncates = settings.events.format == event_format::exact;
    history.owed = std::move(owed);
    if (wanted.repairs) {
        for (const auto& each : earlier.unrepaired)
            history.owed.insert(each.first);
    }
    if (history.truncates) {
        history.defines_default = [&](const relation& of, const column& each) {
            return settings.events.columns.change_of(of, each) == nullptr;
        };
    }
    return find_owed(now.tables, now.via_root, now.listed, std::move(history));
}

bool can_read_again(const source_settings& settings, const opened_stream& opened,
                    const std::string& name) {
    if (opened.server.version < version_with_ranges || opened.server.in_recovery) return false;
    const auto table = std::ranges::find(opened.captured.tables, name, &table_facts::name);
    return settings.events.format == event_format::exact || table == opened.captured.tables.end() ||
           !record_key(table->of, settings.events).empty();
}

backfill_options options_of_backfill(const source_settings& settings, const opened_stream& opened,
                                     const column_memory& columns) {
    const auto& wanted = settings.snapshot;
    const auto& now = opened.captured;
    backfill_options out = {.server = server_of(settings, {}),
                            .slot = settings.slot.name,
                            .reads_generated = wanted.reads_generated,
                            .filters = wanted.filters,
                            .statements = wanted.statements,
                            .publication = settings.publication.name,
                            .roots = now.via_root ? roots_of(now.tables) : partition_roots(),
                            .keep = kept_columns(settings)};
    // The reader's thread works on its own copy.
    out.add_aliases = [own = columns](table_facts& table) mutable { own.follow(table); };
    out.hides = [&rules = settings.events.columns](const relation& of, const column& each) {
        return rules.excludes(of, each) || rules.change_of(of, each) != nullptr;
    };
    out.needs_one_snapshot = [&settings](const relation& of) {
        return is_replaced_whole(settings, of);
    };
    // A chunk is held in memory.
    if (wanted.chunk_rows > 0)
        out.chunk_rows = std::min(out.chunk_rows, static_cast<std::uint64_t>(wanted.chunk_rows));
    if (wanted.backfill_rows > 0) out.chunk_rows = static_cast<std::uint64_t>(wanted.backfill_rows);
    return out;
}

event_options events_of(const source_settings& settings, const opened_stream& opened) {
    auto out = settings.events;
    out.database = opened.server.database;
    out.form = settings.form.value_or(static_cast<record_form>(opened.at.records));
    return out;
}

std::vector<moved_table> forget_moved(const source_settings& settings, opened_stream& opened,
                                      known_tables& known) {
    const auto& captured = opened.captured;
    auto moved = find_moved(known, captured_tables(captured.tables, captured.via_root),
                            events_of(settings, opened));
    known.namings = captured.listed.namings;
    if (moved.empty()) return moved;
    std::set<std::string> names;
    for (const auto& each : moved)
        names.insert(each.name);
    std::erase_if(known.tables, [&](const known_table& each) { return names.contains(each.name); });
    known.listed_at = 0;
    opened.at.snapshot_at = {};
    if (auto queue = backfill_state::from_text(opened.at.backfill, opened.at.backfill_kinds)) {
        for (auto& each : queue->tables)
            each.after.clear();
        opened.at.backfill = queue->to_text();
    }
    return moved;
}

std::string flaw_of(const std::vector<moved_table>& moved, const source_settings& settings,
                    const opened_stream& opened) {
    if (moved.empty() || settings.snapshot.mode == snapshot_mode::never) return {};
    const bool back_fills = opened.at.snapshot == snapshot_state::complete && !opened.reads_all;
    if (back_fills && opened.server.version < version_with_ranges)
        return "the topic " + moved.front().topic + " lacks the existing rows of its table";
    const auto returning = std::ranges::find(moved, true, &moved_table::returns);
    const bool truncates = settings.events.format == event_format::exact && back_fills;
    if (returning == moved.end() || truncates) return {};
    return "the topic " + returning->topic + " lacks the deletes of the time when " +
           returning->name + " had another topic";
}

bool has_finished(const source_settings& settings, const std::optional<position>& at,
                  const std::optional<known_tables>& known) {
    if (settings.snapshot.mode != snapshot_mode::initial_only) return false;
    const bool has_other_topics = known && !known->namings.empty() &&
                                  known->namings != namings_with(settings.events, &*known);
    return at && at->snapshot == snapshot_state::complete && !has_other_topics;
}

void pass_gap(const position& given, const opened_stream& opened, known_tables& known) {
    const bool is_other_server = (given.system_id != 0 && given.system_id != opened.at.system_id) ||
                                 (given.database != 0 && given.database != opened.at.database);
    if (given.at == opened.at.at && !is_other_server) return;
    // No table was streamed whole, whenever it was made.
    known.listed_at = 0;
    // OIDs and transactions of another server say nothing: its tables are known by name.
    if (is_other_server) {
        for (auto& each : known.tables)
            each.id = each.since = 0;
        return;
    }
    if (!opened.skips_changes) return;
    // The rows that are there make good what was not published; only deletes are missing.
    for (auto& each : known.tables)
        each.since = 0;
}

}  // namespace weir::connectors::postgres
