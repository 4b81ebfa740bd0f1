#include "connectors/postgres/source/snapshot/key_order.hpp"

#include <algorithm>

#include "connectors/postgres/source/snapshot/chunk_query.hpp"

namespace weir::connectors::postgres {
namespace {

// A row for each column of the index. 403 is btree, 5 its strategy ">".
std::string query_of(bool by_identity) {
    return "SELECT a.attname, CASE WHEN b.oid <> a.atttypid OR b.typtype = 'c' THEN "
           "quote_ident(s.nspname) || '.' || quote_ident(b.typname) END AS type, "
           "k.sorted = a.attcollation AND c.opcdefault AND (c.opcintype = b.oid OR NOT EXISTS "
           "(SELECT FROM pg_opclass d WHERE d.opcmethod = 403 AND d.opcdefault "
           "AND d.opcintype = b.oid)) AS is_total, "
           "CASE WHEN n.nspname <> 'pg_catalog' THEN quote_ident(n.nspname) END AS schema "
           "FROM pg_index i CROSS JOIN LATERAL "
           "unnest(i.indkey::int2[], i.indclass::oid[], i.indcollation::oid[]) "
           "WITH ORDINALITY AS k(number, class, sorted, place) "
           "JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = k.number "
           "CROSS JOIN LATERAL (WITH RECURSIVE up(id, base) AS (SELECT oid, typbasetype "
           "FROM pg_type WHERE oid = a.atttypid UNION ALL SELECT t.oid, t.typbasetype "
           "FROM up JOIN pg_type t ON t.oid = up.base) SELECT id FROM up WHERE base = 0) AS u "
           "JOIN pg_type b ON b.oid = u.id JOIN pg_namespace s ON s.oid = b.typnamespace "
           "JOIN pg_opclass c ON c.oid = k.class "
           "JOIN pg_amop g ON g.amopfamily = c.opcfamily AND g.amoplefttype = c.opcintype "
           "AND g.amoprighttype = c.opcintype AND g.amopstrategy = 5 "
           "JOIN pg_operator o ON o.oid = g.amopopr JOIN pg_namespace n ON n.oid = o.oprnamespace "
           "WHERE i.indrelid = $1::oid AND i." +
           std::string(by_identity ? "indisreplident" : "indisprimary") +
           " AND k.place <= i.indnkeyatts";
}

}  // namespace

database_result<key_order> read_key_order(sql_session& on, const table_facts& table) {
    key_order out;
    const auto key = key_of(table);
    out.types.resize(key.size());
    if (key.empty()) return out;
    const auto got = on.query(query_of(table.of.identity == replica_identity::index),
                              {std::to_string(table.of.id)});
    if (!got) return std::unexpected(got.error());
    for (const auto& row : *got) {
        const auto at = std::ranges::find(key, row.text("attname")) - key.begin();
        if (at == std::ssize(key)) continue;
        out.types[static_cast<std::size_t>(at)] = row.text("type");
        out.is_total &= row.is_true("is_total");
        const auto schema = row.text("schema");
        if (!schema.empty()) out.schemas.append(out.schemas.empty() ? "" : ", ").append(schema);
    }
    return out;
}

database_result<void> set_path(sql_session& on, const key_order& order, bool with_user_path) {
    auto reset = on.execute(with_user_path ? "SET search_path TO DEFAULT" : "SET search_path = ''");
    if (!reset || order.schemas.empty()) return reset;
    return on.execute(
        "SELECT set_config('search_path', concat_ws(', ', "
        "nullif(current_setting('search_path'), ''), $1::text), false)",
        {order.schemas});
}

}  // namespace weir::connectors::postgres
