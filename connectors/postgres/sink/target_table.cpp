#include "connectors/postgres/sink/target_table.hpp"

#include <algorithm>

#include "base/text/lists.hpp"

namespace weir::connectors::postgres {
namespace {

// TimescaleDB stores the rows of a table in inheriting tables.
constexpr auto target_query = R"(
SELECT c.oid, c.relkind IN ('r', 'p') AS is_table, c.relhasrules, quote_ident(current_user) AS role,
  quote_ident(current_database()) AS database, has_schema_privilege(n.oid, 'USAGE') AS uses_schema,
  pg_has_role(c.relowner, 'USAGE') AS is_owned, row_security_active(c.oid) AS hides_rows,
  c.relkind = 'r' AND EXISTS (SELECT FROM pg_inherits WHERE inhparent = c.oid
    AND inhrelid::regclass::text NOT LIKE '\_timescaledb%') AS has_children,
  ARRAY(SELECT p FROM pg_catalog.unnest('{SELECT,INSERT,UPDATE,DELETE}'::text[]) p
        WHERE NOT has_table_privilege(c.oid, p)) AS missing,
  ARRAY(SELECT conname FROM pg_constraint WHERE contype = 'f' AND c.oid IN (conrelid, confrelid)
        AND NOT (condeferrable AND confdeltype = 'a' AND confupdtype = 'a')) AS strict,
  ARRAY(SELECT conname FROM pg_constraint WHERE confrelid = c.oid
        AND confdeltype NOT IN ('a', 'r')) AS cascading,
  ARRAY(SELECT tgname FROM pg_trigger WHERE tgrelid = c.oid AND NOT tgisinternal
        AND tgenabled = 'O') AS triggers, c.relkind, c.relpersistence,
  ARRAY(SELECT tgname FROM pg_trigger WHERE tgrelid = c.oid AND NOT tgisinternal
        AND tgenabled = 'A') AS always_triggers,
  ARRAY(SELECT tgname FROM pg_trigger WHERE tgrelid = c.oid AND NOT tgisinternal
        AND tgenabled = 'R') AS replica_triggers,
  CASE WHEN c.relispartition THEN pg_partition_root(c.oid) END AS root
FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
WHERE nspname = $1 AND relname = $2 AND c.relkind IN ('r', 'p', 'v', 'f'))";

// Without each LIMIT, the planner would scan pg_type for each column.
constexpr auto target_columns_query = R"(
SELECT a.attname, a.attnotnull, a.attgenerated <> '' AS is_generated, a.attidentity, b.modifier,
  a.attnum, a.atthasdef OR a.attidentity <> '' OR a.atttypid <> t.oid AS has_default,
  format_type(a.atttypid, a.atttypmod) AS declared, format_type(t.oid, -1) AS bare,
  format_type(t.oid, b.modifier) AS base,
  nullif(nullif(a.attcollation, 0), 100)::regcollation AS collation,
  (SELECT collisdeterministic FROM pg_collation WHERE oid = a.attcollation) AS is_deterministic,
  e.oid IS NOT NULL AS is_array, coalesce(eb.typname, e.typname, t.typname) AS element,
  (SELECT 'OPERATOR(' || oprnamespace::regnamespace::text || '.=)' FROM pg_operator
   WHERE oprname = '=' AND oprleft = t.oid AND oprright = t.oid AND oprnamespace = t.typnamespace
  ) AS equals,
  (pg_identify_object('pg_class'::regclass, s.oid, 0)).identity AS sequence,
  has_sequence_privilege(s.oid, 'UPDATE')
    AND has_sequence_privilege(s.oid, 'SELECT, USAGE') AS can_move,
  CASE WHEN a.attinhcount > 0 THEN (
    WITH RECURSIVE up(id, depth) AS (SELECT a.attrelid, 0 UNION ALL
      SELECT inhparent, depth + 1 FROM up JOIN pg_inherits ON inhrelid = id
      JOIN pg_attribute p ON p.attrelid = inhparent AND p.attname = a.attname)
    SELECT id::regclass::text FROM up ORDER BY depth DESC LIMIT 1) END AS owner
FROM pg_attribute a
CROSS JOIN LATERAL (
  WITH RECURSIVE chain(type, modifier) AS (
    SELECT a.atttypid, a.atttypmod UNION ALL
    SELECT d.* FROM chain, LATERAL (
      SELECT typbasetype, typtypmod FROM pg_type WHERE oid = type AND typtype = 'd' LIMIT 1) d)
  SELECT * FROM chain) b
CROSS JOIN LATERAL (
  SELECT oid, typname, typnamespace, typelem FROM pg_type WHERE oid = b.type AND typtype <> 'd'
  LIMIT 1) t
LEFT JOIN pg_type e ON e.oid = t.typelem AND e.typarray = t.oid
LEFT JOIN pg_type eb ON eb.oid = e.typbasetype
LEFT JOIN LATERAL (
  SELECT seqrelid AS oid FROM pg_sequence WHERE seqincrement > 0 AND seqrelid = ANY (ARRAY(
    SELECT objid FROM pg_depend WHERE refclassid = 'pg_class'::regclass AND refobjid = a.attrelid
      AND refobjsubid = a.attnum AND classid = 'pg_class'::regclass UNION ALL
    SELECT refobjid FROM pg_attrdef d JOIN pg_depend ON classid = 'pg_attrdef'::regclass
      AND objid = d.oid WHERE adrelid = a.attrelid AND adnum = a.attnum
      AND CASE a.attgenerated WHEN '' THEN pg_get_expr(adbin, 0) END LIKE 'nextval(%'))
  LIMIT 1) s ON true
WHERE a.attrelid = $1 AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum)";

constexpr auto target_indexes_query = R"(
SELECT indimmediate, indisprimary, conname, nullif(conrelid, indrelid)::regclass AS owner,
  ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = indrelid
        AND attnum = ANY ((indkey::int2[])[0:indnkeyatts - 1])) AS columns
FROM pg_index i LEFT JOIN LATERAL (
  SELECT conname, conrelid FROM pg_index top JOIN pg_constraint ON conrelid = top.indrelid
    AND conindid = top.indexrelid AND contype IN ('p', 'u')
  WHERE top.indexrelid = coalesce(pg_partition_root(i.indexrelid), i.indexrelid) LIMIT 1) k ON true
WHERE indrelid = $1 AND indisunique AND indisvalid AND indpred IS NULL
  AND indexprs IS NULL ORDER BY indimmediate DESC, indisprimary DESC)";

type_family family_named(std::string_view name) {
    using enum type_family;
    constexpr std::pair<std::string_view, type_family> families[] = {{"int2", number},
                                                                     {"int4", number},
                                                                     {"int8", number},
                                                                     {"float4", number},
                                                                     {"float8", number},
                                                                     {"numeric", decimal},
                                                                     {"money", decimal},
                                                                     {"json", json},
                                                                     {"jsonb", jsonb},
                                                                     {"bytea", bytea},
                                                                     {"bit", bit},
                                                                     {"varbit", varbit},
                                                                     {"date", date},
                                                                     {"time", time},
                                                                     {"timetz", time},
                                                                     {"timestamp", timestamp},
                                                                     {"timestamptz", timestamp},
                                                                     {"interval", interval},
                                                                     {"hstore", hstore},
                                                                     {"point", shape},
                                                                     {"line", shape},
                                                                     {"circle", shape},
                                                                     {"geometry", shape},
                                                                     {"geography", shape}};
    for (const auto& [each, family] : families) {
        if (each == name) return family;
    }
    return other;
}

target_column target_column_of(const named_row& row) {
    return {.name = row.string("attname"),
            .quoted = connection::identifier(row.text("attname")),
            .declared_type = row.string("declared"),
            .cast_type = row.string("bare"),
            .equals = std::string(row.at("equals").value_or("OPERATOR(pg_catalog.=)")),
            .family = family_named(row.text("element")),
            // Debezium writes money as a numeric with a scale of 2.
            .modifier = row.text("element") == "money" ? 4 + 2 : row.number("modifier", -1),
            .is_array = row.is_true("is_array"),
            .is_required = row.is_true("attnotnull"),
            .has_default = row.is_true("has_default"),
            .is_generated = row.is_true("is_generated"),
            .is_always_identity = row.text("attidentity") == "a",
            .sequence = row.string("sequence"),
            .can_move_sequence = row.text("can_move") != "f",
            .owner = row.string("owner"),
            .number = row.number<std::int64_t>("attnum"),
            .base_type = row.string("base"),
            .collation = row.string("collation"),
            .is_nondeterministic = row.text("is_deterministic") == "f"};
}

std::string changed_key_advice(const target_table& table, const table_use& use,
                               const sink_options& options) {
    if (table.unique_indexes.empty())
        return use.has_events ? " If the source table has only now got that key, instead delete "
                                "the topic, and reset its source and then this sink."
                              : "";
    if (!use.has_events) {
        const auto& former = table.unique_indexes.front().constraint;
        if (former.empty() || !table.unique_indexes.front().owner.empty()) return {};
        return " If the records had another key before, also run: ALTER TABLE " +
               table.name.quoted() + " DROP CONSTRAINT " + connection::identifier(former) +
               "; If only earlier records have this key, instead delete the topic, and reset its "
               "writer and then this sink.";
    }
    if (!options.alters_tables())
        return " If only earlier records have that key, delete the topic, and reset its source and "
               "then this sink.";
    return " If the key has changed in the source, run `weir reset " + options.name +
           "` instead. If a removed sink has made the table, drop it first.";
}

}  // namespace

std::string quoted_list(const std::vector<std::string>& names) {
    return base::join(names, ", ", connection::identifier);
}

std::optional<std::size_t> target_table::index_of(std::string_view column) const {
    const auto found = std::ranges::find(columns, column, &target_column::name);
    if (found == columns.end()) return std::nullopt;
    return found - columns.begin();
}

std::string target_table::top() const {
    const auto inherited =
        std::ranges::find_if(columns, [](const auto& each) { return !each.owner.empty(); });
    return root.empty() && inherited != columns.end() ? inherited->owner : root;
}

const unique_index* target_table::index_for(const std::vector<std::string>& key) const {
    for (const auto& each : unique_indexes) {
        if (std::ranges::is_permutation(each.columns, key)) return &each;
    }
    return nullptr;
}

const unique_index* target_table::primary_key() const {
    const auto found = std::ranges::find_if(unique_indexes, &unique_index::is_primary);
    return found == unique_indexes.end() ? nullptr : &*found;
}

// A unique index of a partitioned table must include the partition key, so it may be wider.
bool target_table::has_index_for(const std::vector<std::string>& key) const {
    if (!is_partitioned) return index_for(key) != nullptr;
    return std::ranges::any_of(unique_indexes, [&](const unique_index& index) {
        return std::ranges::all_of(key, [&](const std::string& each) {
            return std::ranges::count(index.columns, each) > 0;
        });
    });
}

std::string target_table::foreign_key_obstacle(const std::vector<std::string>& names) const {
    return "the foreign key " + base::join(names, ", ") + " of table " + name.text() +
           " is in the way, because tables are written in any order: set triggers = \"skip\", or "
           "define the key as NO ACTION DEFERRABLE";
}

std::string target_table::sequence_obstacle(const target_column& column) const {
    return "the sink may not advance the sequence of " + name.text() + "." + column.name +
           "; run: GRANT USAGE, UPDATE ON SEQUENCE " + column.sequence + " TO " + role + ";";
}

std::string target_table::grant_for(std::string_view error) const {
    const auto grantee = " TO " + role + ";";
    if (error.contains("temporary tables"))
        return "; run: GRANT TEMPORARY ON DATABASE " + database + grantee;
    if (error.ends_with(" " + name.table))
        return "; run: GRANT SELECT, INSERT, UPDATE, DELETE ON " + name.quoted() + grantee;
    for (const auto& each : columns) {
        if (!each.can_move_sequence) return "; " + sequence_obstacle(each);
    }
    return {};
}

std::vector<std::string> target_table::obstacles(const table_use& use,
                                                 const sink_options& options) const {
    std::vector<std::string> out;
    const bool finds_rows = use.has_events || !use.key.empty();
    const bool updates = finds_rows && options.inserts != insert_mode::insert;
    const bool deletes = use.has_events && options.deletes;
    auto grants = missing_grants;
    std::erase_if(grants, [&](const std::string& each) {
        if (each == "INSERT") return options.inserts == insert_mode::update;
        return each == "DELETE" ? !deletes : !updates && !(deletes && each == "SELECT");
    });
    if (!uses_schema)
        out.push_back("permission denied for schema " + name.schema +
                      "; run: GRANT USAGE ON SCHEMA " + connection::identifier(name.schema) +
                      " TO " + role + ";");
    if (!grants.empty())
        out.push_back("permission denied for table " + name.text() + "; run: GRANT " +
                      base::join(finds_rows ? missing_grants : grants, ", ") + " ON " +
                      name.quoted() + " TO " + role + ";");
    if (finds_rows && hides_rows)
        out.push_back("row security hides rows of table " + name.text() +
                      " from the sink; run: ALTER ROLE " + role + " BYPASSRLS;");
    if (updates && is_table && !use.key.empty() && !has_index_for(use.key))
        out.push_back(
            "table " + name.text() +
            " has no unique constraint on the key of its records; set primary.key.fields, or run: "
            "ALTER TABLE " +
            name.quoted() + (unique_indexes.empty() ? " ADD PRIMARY KEY (" : " ADD UNIQUE (") +
            quoted_list(use.key) + ");" + changed_key_advice(*this, use, options));
    // A key change deletes the row, and so would silently change the other table.
    if (use.has_events && !options.skips_triggers && !cascading_foreign_keys.empty())
        out.push_back(foreign_key_obstacle(cascading_foreign_keys));
    return out;
}

database_result<std::string> read_table_version(sql_session& on, const target_name& name) {
    const auto found = on.query_prepared(
        "SELECT sum(a.xmin::text::int8 + c.xmin::text::int8) FROM pg_class c JOIN pg_attribute a "
        "ON attrelid = c.oid WHERE relname = $2 AND relnamespace = (SELECT oid FROM pg_namespace "
        "WHERE nspname = $1)",
        {name.schema, name.table});
    if (!found) return std::unexpected(found.error());
    return found->front().string("sum");
}

database_result<void> check_schema_right(sql_session& on, const std::string& schema,
                                         schema_right right) {
    const auto found = on.query_row(
        "SELECT quote_ident(current_user) AS role, quote_ident(current_database()) AS database, "
        "has_database_privilege(current_database(), 'CREATE') AS adds, "
        "has_schema_privilege(oid, 'USAGE') AS uses, has_schema_privilege(oid, 'CREATE') AS "
        "creates "
        "FROM (SELECT) one LEFT JOIN pg_namespace ON nspname = $1",
        {schema});
    if (!found) return std::unexpected(found.error());
    const bool creates = right == schema_right::create;
    const auto grantee = " TO " + found->string("role") + ";";
    if (!found->at("uses")) {
        if (!creates || found->is_true("adds")) return {};
        return obstacle("permission denied to create the schema " + schema +
                        "; run: GRANT CREATE ON DATABASE " + found->string("database") + grantee);
    }
    if (found->is_true("uses") && (!creates || found->is_true("creates"))) return {};
    return obstacle("permission denied for schema " + schema + "; run: GRANT USAGE" +
                    (creates ? ", CREATE" : "") + " ON SCHEMA " + connection::identifier(schema) +
                    grantee);
}

database_result<std::optional<target_table>> read_target_table(sql_session& on,
                                                               const target_name& name) {
    auto version = read_table_version(on, name);
    if (!version) return std::unexpected(version.error());
    const auto found = on.query_prepared(target_query, {name.schema, name.table});
    if (!found) return std::unexpected(found.error());
    if (found->empty()) return std::nullopt;
    const auto& row = found->front();
    target_table out{.name = name,
                     .id = row.number<std::uint32_t>("oid"),
                     .version = std::move(*version),
                     .reference = (row.is_true("has_children") ? "ONLY " : "") + name.quoted(),
                     .role = row.string("role"),
                     .database = row.string("database"),
                     .missing_grants = row.array("missing"),
                     .strict_foreign_keys = row.array("strict"),
                     .cascading_foreign_keys = row.array("cascading"),
                     .triggers = row.array("triggers"),
                     .always_triggers = row.array("always_triggers"),
                     .replica_triggers = row.array("replica_triggers"),
                     .root = row.string("root"),
                     .has_children = row.is_true("has_children"),
                     .is_partitioned = row.text("relkind") == "p",
                     .is_unlogged = row.text("relpersistence") == "u",
                     .is_table = row.is_true("is_table"),
                     .is_owned = row.is_true("is_owned"),
                     .uses_schema = row.is_true("uses_schema"),
                     .has_rules = row.is_true("relhasrules"),
                     .hides_rows = row.is_true("hides_rows")};
    const auto columns = on.query_prepared(target_columns_query, {row.string("oid")});
    if (!columns) return std::unexpected(columns.error());
    for (const auto& each : *columns)
        out.columns.push_back(target_column_of(each));
    const auto indexes = on.query_prepared(target_indexes_query, {row.string("oid")});
    if (!indexes) return std::unexpected(indexes.error());
    for (const auto& each : *indexes)
        out.unique_indexes.push_back({each.array("columns"), each.string("conname"),
                                      !each.is_true("indimmediate"), each.string("owner"),
                                      each.is_true("indisprimary")});
    return out;
}

}  // namespace weir::connectors::postgres
