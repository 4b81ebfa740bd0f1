#include "connectors/postgres/source/table_reading.hpp"

#include <algorithm>

#include "connectors/postgres/source/events/record_key.hpp"

namespace weir::connectors::postgres {
namespace {

// The first release that reads a part of a table by its pages.
constexpr std::int32_t version_with_ranges = 140000;

std::function<bool(const relation&, const column&)> kept_columns(const source_settings& settings) {
    return [&settings](const relation& of, const column& each) {
        return has_column(of, each, settings.events);
    };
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
    options.only = [&](std::string_view schema, std::string_view table) {
        const auto name = std::string(schema) + "." + std::string(table);
        const bool was_given =
            opened.at.snapshot_at.is_behind(schema, table) && known && known->has(name);
        const bool is_due = only.empty() || std::ranges::any_of(tables, [&](const auto& each) {
                                return each.name() == name && std::ranges::count(only, each.of.id);
                            });
        return !was_given && is_due && !is_hidden(tables, name) &&
               (wanted.only.captures_all() || wanted.only.captures(schema, table));
    };
    return plan_snapshot(tables, options);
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

owed_tables find_owed_rows(const source_settings& settings, const opened_stream& opened,
                           const std::optional<known_tables>& known, const backfill_state& left) {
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
                               .keep = kept_columns(settings)};
    if (!wanted.only.captures_all()) {
        history.only = [&](std::string_view schema, std::string_view table) {
            return wanted.only.captures(schema, table);
        };
    }
    history.by_statement = [&](std::string_view schema, std::string_view table) {
        const relation of = {.schema = std::string(schema), .table = std::string(table)};
        return text_for(wanted.statements, of) != nullptr;
    };
    history.uses_table_key = [&](const relation& of) {
        return std::ranges::is_permutation(record_key(of, settings.events), of.key);
    };
    return find_owed(now.tables, now.via_root, now.listed, std::move(history));
}

backfill_options options_of_backfill(const source_settings& settings, const opened_stream& opened,
                                     const column_memory& columns) {
    const auto& wanted = settings.snapshot;
    const auto& now = opened.captured;
    backfill_options out = {.server = server_of(settings, {}),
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
    // A chunk is held in memory.
    if (wanted.chunk_rows > 0)
        out.chunk_rows = std::min(out.chunk_rows, static_cast<std::uint64_t>(wanted.chunk_rows));
    return out;
}

void pass_gap(const position& given, const opened_stream& opened, known_tables& known) {
    const bool is_other_server = given.system_id != 0 && given.system_id != opened.at.system_id;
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
