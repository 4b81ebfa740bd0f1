#include "connectors/postgres/sink/table_contents.hpp"

#include "connectors/postgres/sink/target_table.hpp"

namespace weir::connectors::postgres {
namespace {

enum class table_access : std::uint8_t { missing, denied, view, readable };

database_result<table_access> access_to(sql_session& on, const target_name& table) {
    const auto found = on.query_prepared(
        "SELECT has_table_privilege(c.oid, 'SELECT') AND has_schema_privilege(n.oid, 'USAGE') AND "
        "NOT row_security_active(c.oid) AND relkind IN ('r', 'p', 'v') AS may, relkind = 'v' AS "
        "is_view FROM pg_class c JOIN "
        "pg_namespace n ON n.oid = relnamespace WHERE nspname = $1 AND relname = $2",
        {table.schema, table.table});
    if (!found) return std::unexpected(found.error());
    if (found->empty()) return table_access::missing;
    if (!found->front().is_true("may")) return table_access::denied;
    return found->front().is_true("is_view") ? table_access::view : table_access::readable;
}

}  // namespace

database_result<bool> has_rows(sql_session& on, const target_name& table,
                               const std::string& prelude) {
    const auto access = access_to(on, table);
    if (!access) return std::unexpected(access.error());
    if (*access != table_access::readable) return *access != table_access::missing;
    const auto rows = on.query(prelude + "SELECT FROM " + table.quoted() + " LIMIT 1");
    if (!rows) return std::unexpected(rows.error());
    return !rows->empty();
}

database_result<bool> have_same_rows(sql_session& on, const std::array<target_name, 2>& tables) {
    std::vector<target_table> found;
    for (const auto& each : tables) {
        auto table = read_target_table(on, each);
        if (!table) return std::unexpected(table.error());
        if (!*table) return false;
        const auto access = access_to(on, each);
        if (!access) return std::unexpected(access.error());
        if (*access == table_access::denied) return false;
        found.push_back(std::move(**table));
    }
    std::vector<std::string> shared;
    for (const auto& each : found[0].columns) {
        if (found[1].index_of(each.name)) shared.push_back(each.name);
    }
    const auto checksum = [&](const target_table& table) {
        return "(SELECT sum(hashtextextended(ROW(" + quoted_list(shared) + ")::text, 0)) FROM " +
               table.reference + ")";
    };
    const auto row = on.query_row("SELECT " + checksum(found[0]) + " IS NOT DISTINCT FROM " +
                                  checksum(found[1]) + " AS same");
    if (!row) return std::unexpected(row.error());
    return row->is_true("same");
}

}  // namespace weir::connectors::postgres
