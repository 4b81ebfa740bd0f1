#include "connectors/postgres/verify/source_tables.hpp"

#include <algorithm>

#include "base/text/glob.hpp"
#include "connectors/postgres/database/failure.hpp"
#include "connectors/postgres/source/events/record_key.hpp"
#include "connectors/postgres/source/events/record_names.hpp"
#include "connectors/postgres/source/open_stream.hpp"
#include "connectors/postgres/source/publication/publication_plan.hpp"

namespace weir::connectors::postgres {
namespace {

// Compares the fixed beginnings, so that the server of an unrelated source need not be reachable.
bool may_write_input(event_options events, const std::vector<std::string>& inputs) {
    events.database = "a";
    const auto one = topic_of({.schema = "a", .table = "a"}, events);
    events.database = "b";
    const auto other = topic_of({.schema = "b", .table = "b"}, events);
    const std::string_view fixed(one.begin(), std::ranges::mismatch(one, other).in1);
    return std::ranges::any_of(inputs, [&](std::string_view input) {
        input = input.substr(0, input.find_first_of("*?"));
        return input.starts_with(fixed) || fixed.starts_with(input);
    });
}

sourced_table as_sourced(const table_facts& table, std::vector<typed_column> all,
                         const event_options& events) {
    const auto& of = table.of;
    sourced_table out = {.topic = topic_of(of, events),
                         .schema = of.schema,
                         .name = of.table,
                         .is_partitioned = table.kind == 'p',
                         .is_published = table.published_since != 0,
                         .filter = table.published_filter};
    for (auto& each : all) {
        const auto found = std::ranges::find(of.columns, each.name, &column::name);
        if (found == of.columns.end() || !has_column(of, *found, events)) continue;
        if (events.columns.excludes(of, *found) || events.columns.change_of(of, *found) != nullptr)
            each = {.name = found->name, .type = "text", .element = "text", .is_hidden = true};
        out.columns.push_back(std::move(each));
    }
    for (const auto place : record_key(of, events))
        out.key.push_back(of.columns[place].name);
    return out;
}

database_result<void> list_sourced(const std::vector<std::string>& inputs,
                                   const ruled_columns& ruled, sourced_tables& into) {
    auto& settings = into.settings;
    auto server = server_of(settings, {});
    // The task's own name would make the source look as if it were running.
    server.application_name = "weir";
    auto session = sql_session::open(server);
    if (!session) return std::unexpected(session.error());
    into.session = std::move(*session);
    column_memory columns(settings.events.columns, ruled);
    const auto found = read_survey(settings, *into.session, columns);
    if (!found) return std::unexpected(found.error());
    settings.events.database = found->server.database;
    const bool via_root = publishes_via_root(settings.publication, found->publication);
    for (const auto* table : captured_tables(found->tables, via_root)) {
        const auto topic = topic_of(table->of, settings.events);
        const auto reads = [&](const auto& input) { return base::glob_matches(input, topic); };
        if (std::ranges::none_of(inputs, reads)) continue;
        auto all = read_typed_columns(*into.session, table->of.id);
        if (!all) return std::unexpected(all.error());
        into.tables.push_back(as_sourced(*table, std::move(*all), settings.events));
    }
    return {};
}

}  // namespace

database_result<std::vector<typed_column>> read_typed_columns(sql_session& on, oid table) {
    const auto found = on.query(
        "WITH RECURSIVE down AS (SELECT attnum, atttypid AS id, false AS is_array "
        "FROM pg_attribute WHERE attrelid = $1::oid AND attnum > 0 AND NOT attisdropped UNION ALL "
        "SELECT attnum, CASE typtype WHEN 'd' THEN typbasetype ELSE typelem END, "
        "is_array OR typtype <> 'd' FROM down JOIN pg_type t ON t.oid = id "
        "WHERE typtype = 'd' OR typcategory = 'A') "
        "SELECT attname, format_type(atttypid, atttypmod) AS type, typname, typcategory, is_array "
        "FROM down JOIN pg_attribute USING (attnum) JOIN pg_type t ON t.oid = id "
        "WHERE attrelid = $1::oid AND typtype <> 'd' AND typcategory <> 'A' ORDER BY attnum",
        {std::to_string(table)});
    if (!found) return std::unexpected(found.error());
    std::vector<typed_column> out;
    for (const auto& row : *found) {
        out.push_back({.name = row.string("attname"),
                       .type = row.string("type"),
                       .element = row.string("typname"),
                       .category = row.letter("typcategory", 'X'),
                       .is_array = row.is_true("is_array")});
    }
    return out;
}

bool may_read_source(const source_and_sink& pair) {
    const auto settings = read_settings(pair.source, [](std::string_view, const std::string&) {});
    return may_write_input(settings.events, pair.sink.inputs());
}

std::expected<sourced_tables, std::string> read_source_tables(const source_and_sink& pair) {
    const auto failure = [&](const std::string& reason) {
        return std::unexpected("source " + pair.source.component() + ": " + reason);
    };
    std::string invalid;
    sourced_tables out;
    out.settings = read_settings(pair.source, [&](std::string_view option, const std::string& why) {
        invalid = std::string(option) + ": " + why;
    });
    if (!invalid.empty()) return failure(invalid);
    stored_position stored;
    for (const auto& each : pair.positions) {
        const auto taken = take_position(sdk::view(each.partition), sdk::view(each.offset), stored);
        if (!taken) return failure(taken.error());
    }
    out.settings.events.form = out.settings.form.value_or(
        static_cast<record_form>(stored.log ? stored.log->records : newest_records));
    const auto inputs = pair.sink.inputs();
    if (!may_write_input(out.settings.events, inputs)) return out;
    if (const auto listed = list_sourced(inputs, stored.columns, out); !listed)
        return failure(explain(listed.error()));
    return out;
}

}  // namespace weir::connectors::postgres
