#include "connectors/postgres/verify/provided_cutover.hpp"

#include <algorithm>
#include <thread>

#include "connectors/postgres/verify/provided_source.hpp"
#include "connectors/postgres/verify/table_comparison.hpp"
#include "connectors/postgres/verify/target_survey.hpp"

namespace weir::connectors::postgres::verify {
namespace {

constexpr auto copy_columns_query = R"(
SELECT attname, format_type(atttypid, atttypmod) AS type, attnotnull,
  atthasdef OR attidentity <> '' AS has_default,
  (SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef
    WHERE adrelid = attrelid AND adnum = attnum AND attgenerated = '') AS default_sql,
  coalesce((SELECT refobjid::regclass::text FROM pg_attrdef d JOIN pg_depend ON objid = d.oid
    AND classid = 'pg_attrdef'::regclass JOIN pg_sequence ON seqrelid = refobjid
    WHERE adrelid = attrelid AND adnum = attnum LIMIT 1),
    CASE WHEN attidentity <> '' THEN pg_get_serial_sequence($1, attname) END) AS sequence
FROM pg_attribute WHERE attrelid = to_regclass($1) AND attnum > 0 AND NOT attisdropped
ORDER BY attnum)";

// Indexes, foreign keys and checks. An expression has no name, and a partial index no columns.
constexpr auto copy_keys_query = R"(
SELECT kind, name, actions, nspname, relname,
  ARRAY(SELECT coalesce(attname::text, '') FROM unnest(numbers) WITH ORDINALITY
    u(number, n) LEFT JOIN pg_attribute ON attrelid = to_regclass($1) AND attnum = number
    ORDER BY n) AS columns,
  ARRAY(SELECT attname::text FROM unnest(targets) WITH ORDINALITY u(number, n)
    JOIN pg_attribute ON attrelid = parent AND attnum = number ORDER BY n) AS referenced
FROM (SELECT CASE WHEN indisprimary THEN 'p' WHEN indisunique THEN 'u' ELSE 'i' END,
    CASE WHEN indpred IS NULL THEN (indkey::int2[])[0:indnkeyatts - 1] END,
    indexrelid::regclass::text, '', 0::oid, NULL::int2[] FROM pg_index
    WHERE indrelid = to_regclass($1) AND indisvalid
  UNION ALL SELECT contype::text, conkey, conname::text, concat(confdeltype, confupdtype),
    confrelid, confkey FROM pg_constraint
    WHERE conrelid = to_regclass($1) AND contype IN ('f', 'c') AND conparentid = 0
  ) k(kind, numbers, name, actions, parent, targets)
LEFT JOIN pg_class c ON c.oid = parent LEFT JOIN pg_namespace s ON s.oid = relnamespace)";

database_result<void> refuse_writer(const provided_source& source) {
    const auto writer = source.description["cutover"]["writer"].string();
    if (writer.empty()) return {};
    return still_changes(std::string(writer));
}

}  // namespace

database_result<void> provided_cutover::refuse_changes() {
    const auto& before = *servers_.provider;
    const auto opened = open_provided(servers_.host);
    if (!opened) return std::unexpected(opened.error());
    const auto now = std::ranges::find(*opened, before.name(), &provided_source::name);
    if (now == opened->end()) return still_changes("its tables were dropped");
    if (auto quiet = refuse_writer(*now); !quiet) return quiet;
    if (auto quiet = quiet_.refuse_records(); !quiet) return quiet;
    if (now->tables().size() != before.tables().size())
        return still_changes("a table was created or dropped");
    for (std::size_t index = 0; index < source_.tables.size(); ++index) {
        const auto& table = source_.tables[index];
        if (now->tables()[index].dump() != before.tables()[index].dump())
            return still_changes("the definition or the counter of " + table.schema + "." +
                                 table.name + " has changed");
    }
    return {};
}

database_result<copy_definition> provided_cutover::read_copy(const target_name& name) const {
    const auto columns = servers_.copy.query(copy_columns_query, {name.quoted()});
    const auto keys = columns ? servers_.copy.query(copy_keys_query, {name.quoted()}) : columns;
    if (!keys) return std::unexpected(keys.error());
    const auto stored = read_target_table(servers_.copy, name);
    if (!stored) return std::unexpected(stored.error());
    copy_definition out = {.name = name,
                           .stored = stored->value_or(target_table()),
                           .is_datetime_utc = servers_.sink.is_datetime_utc};
    out.is_same_value = [this](const std::string& type, const auto& texts) {
        const auto rows = servers_.copy.query("SELECT WHERE $1::" + type + " = $2::" + type,
                                              {texts.first, texts.second});
        return rows && !rows->empty();
    };
    for (const auto& row : *columns) {
        const auto sql = row.string("default_sql");
        const bool is_null = sql.starts_with("NULL::");
        out.columns.push_back({.name = row.string("attname"),
                               .type = row.string("type"),
                               .sequence = row.string("sequence"),
                               .has_default = row.is_true("has_default") && !is_null,
                               .is_required = row.is_true("attnotnull"),
                               .default_sql = is_null ? "" : sql});
    }
    for (const auto& row : *keys) {
        const auto kind = row.letter("kind", 'i');
        if (kind == 'f')
            out.foreign_keys.push_back({.columns = row.array("columns"),
                                        .name = row.string("name"),
                                        .parent = {row.string("nspname"), row.string("relname")},
                                        .referenced = row.array("referenced"),
                                        .actions = row.string("actions")});
        else if (kind == 'c')
            out.checks.push_back(row.string("name"));
        else
            out.indexes.push_back(
                {row.array("columns"), kind != 'i', kind == 'p', row.string("name")});
    }
    return out;
}

void provided_cutover::close_gap(const sourced_table& table, const definition_gap& gap) const {
    using remedy = definition_gap::remedy;
    const auto report = [&](std::string_view kind, const std::string& text) {
        servers_.host.report(finding_about(table, kind, text).dump());
    };
    const auto advice = gap.sql.empty() ? "" : "; in the target, run: " + gap.sql;
    if (gap.needs != remedy::automatic)
        return report(gap.needs == remedy::required ? "missing" : "note", gap.text + advice);
    if (servers_.rows_may_differ)
        return report("note", "once all rows are equal, this command will " + gap.text);
    // The statements are one transaction. While one waits for its lock, it blocks all readers.
    const auto done = servers_.copy.execute("SET LOCAL lock_timeout = '10s'; " + gap.sql);
    if (done) return report("note", "altered the copy to " + gap.text);
    report("missing", "cannot " + gap.text + ": " + done.error().text + advice);
}

database_result<void> provided_cutover::begin() {
    const auto& provider = *servers_.provider;
    if (!provider.description["cutover"].is_object())
        return std::unexpected(database_error{.text = "source " + std::string(provider.name()) +
                                                      " does not support `weir cutover`"});
    const auto is_view = [](const auto& each) { return each["schema"].string().empty(); };
    if (std::ranges::all_of(provider.tables(), is_view)) return quiet_.refuse_views();
    auto done = refuse_writer(provider);
    if (done) done = quiet_.begin();
    if (!done) return done;
    std::this_thread::sleep_for(quiet_time);
    return refuse_changes();
}

database_result<void> provided_cutover::end() {
    if (auto quiet = refuse_changes(); !quiet) return quiet;
    const auto copy_of = [&](const target_name& name) -> std::optional<target_name> {
        for (const auto& each : source_.tables) {
            if (target_name{each.schema, each.name} == name)
                return copy_name_of(each, servers_.sink);
        }
        return std::nullopt;
    };
    std::vector<std::pair<const sourced_table*, definition_gap>> later;
    for (std::size_t index = 0; index < source_.tables.size(); ++index) {
        const auto& table = source_.tables[index];
        const auto copy = read_copy(copy_name_of(table, servers_.sink));
        if (!copy) return std::unexpected(copy.error());
        if (copy->columns.empty()) continue;  // the comparison of rows has reported it
        const target_names names = {
            [&](std::string_view column) { return servers_.sink.stored_name(column); }, copy_of};
        const auto& definition = servers_.provider->tables()[index]["definition"];
        for (auto& each : find_gaps(definition, *copy, names)) {
            if (each.needs_indexes)
                later.emplace_back(&table, std::move(each));
            else
                close_gap(table, each);
        }
    }
    for (const auto& [table, gap] : later)
        close_gap(*table, gap);
    for (const auto& each : servers_.provider->description["cutover"]["remarks"].items())
        report_general(servers_.host, "note", std::string(each.string()));
    return {};
}

}  // namespace weir::connectors::postgres::verify
