#include "connectors/postgres/database/table_parts.hpp"

#include "connectors/postgres/database/catalogue.hpp"

namespace weir::connectors::postgres {
namespace {

// `kind` is the number of a part_kind. A foreign key to a partitioned table has a further row for
// each partition, which is left out.
constexpr auto parts_query = R"(
SELECT parts.*, top.relname AS top_table, nspname AS top_schema FROM (
  SELECT conrelid AS owner, oid AS id, position(contype::text IN 'cux  f') AS kind,
    conname::text AS name, pg_get_constraintdef(oid) AS sql, conkey::int4[] || ARRAY(
      SELECT refobjsubid FROM pg_depend WHERE refobjid = conrelid AND refobjsubid > 0
        AND (classid = 'pg_constraint'::regclass AND objid = k.oid
             OR classid = 'pg_class'::regclass AND objid = conindid)) AS columns,
    top_id, top_name, false AS is_required
  FROM pg_constraint k LEFT JOIN LATERAL (
    WITH RECURSIVE up(top_id, top_name, parent, depth) AS (
      SELECT k.conrelid, k.conname, k.conparentid, 0 UNION ALL
      SELECT p.conrelid, p.conname, p.conparentid, depth + 1 FROM up
      JOIN pg_inherits ON inhrelid = top_id JOIN pg_constraint p ON p.conrelid = inhparent
        AND (p.oid = parent OR p.contype = 'c' AND NOT p.connoinherit AND p.conname = top_name))
    SELECT * FROM up WHERE depth > 0 ORDER BY depth DESC LIMIT 1) up ON true
  WHERE conrelid = ANY ($1::oid[]) AND contype IN ('c', 'u', 'x', 'f')
    AND NOT EXISTS (SELECT FROM pg_constraint WHERE oid = k.conparentid AND conrelid = k.conrelid)
  UNION ALL
  SELECT indrelid, indexrelid, CASE WHEN indisunique THEN 4 ELSE 5 END, x.relname::text,
    substring(substr(pg_get_indexdef(indexrelid), length(format('CREATE %sINDEX %I ON %s%I.%I ',
      CASE WHEN indisunique THEN 'UNIQUE ' END, x.relname, CASE t.relkind WHEN 'p' THEN 'ONLY ' END,
      nspname, t.relname)) + 1) FROM '^USING .*'),
    ARRAY(SELECT refobjsubid FROM pg_depend WHERE classid = 'pg_class'::regclass
          AND objid = indexrelid AND refobjid = indrelid AND refobjsubid > 0),
    (SELECT p.indrelid FROM pg_index p WHERE p.indexrelid = root.oid), root.relname, false
  FROM pg_index JOIN pg_class x ON x.oid = indexrelid JOIN pg_class t ON t.oid = indrelid
  JOIN pg_namespace n ON n.oid = t.relnamespace
  LEFT JOIN pg_class root ON root.oid = nullif(pg_partition_root(indexrelid)::oid, indexrelid)
  WHERE indrelid = ANY ($1::oid[]) AND indisvalid AND NOT EXISTS (SELECT FROM pg_constraint
    WHERE conrelid = indrelid AND conindid = indexrelid AND contype IN ('p', 'u', 'x'))
  UNION ALL
  SELECT adrelid, d.oid, 0, attname::text, format('%s%s GENERATED ALWAYS AS (%s) %s',
    format_type(atttypid, atttypmod),
    ' COLLATE ' || nullif(nullif(attcollation, 0), typcollation)::regcollation,
    pg_get_expr(adbin, adrelid), CASE attgenerated WHEN 's' THEN 'STORED' ELSE 'VIRTUAL' END),
    ARRAY[0], NULL, NULL, attnotnull
  FROM pg_attrdef d JOIN pg_attribute ON attrelid = adrelid AND attnum = adnum
  JOIN pg_type t ON t.oid = atttypid
  WHERE adrelid = ANY ($1::oid[]) AND attgenerated <> '') parts
LEFT JOIN pg_class top ON top.oid = top_id LEFT JOIN pg_namespace n ON n.oid = top.relnamespace
WHERE sql IS NOT NULL ORDER BY kind, name COLLATE "C")";

}  // namespace

database_result<parts_by_table> read_table_parts(sql_session& on, const std::vector<oid>& tables) {
    const auto found = query_tables(on, parts_query, oid_array(tables));
    if (!found) return std::unexpected(found.error());
    parts_by_table out;
    for (const auto each : tables)
        out[each];
    for (const auto& row : *found) {
        table_part part = {.id = row.number<oid>("id"),
                           .kind = part_kind{row.number<std::uint8_t>("kind")},
                           .name = row.string("name"),
                           .sql = row.string("sql"),
                           .is_required = row.is_true("is_required")};
        if (row.at("top_table"))
            part.origin = {.table_id = row.number<oid>("top_id"),
                           .name = row.string("top_name"),
                           .schema = row.string("top_schema"),
                           .table = row.string("top_table")};
        for (const auto& each : row.array("columns"))
            part.columns.push_back(number_from<std::int16_t>(each));
        out[row.number<oid>("owner")].push_back(std::move(part));
    }
    return out;
}

database_result<std::vector<table_part>> read_parts(sql_session& on, oid table) {
    auto found = read_table_parts(on, {table});
    if (!found) return std::unexpected(found.error());
    return std::move((*found)[table]);
}

}  // namespace weir::connectors::postgres
