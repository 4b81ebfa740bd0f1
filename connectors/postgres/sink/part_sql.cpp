#include "connectors/postgres/sink/part_sql.hpp"

#include <algorithm>

#include "connectors/postgres/database/connection.hpp"

namespace weir::connectors::postgres {

std::string without_public(std::string sql) {
    constexpr std::string_view schema = "public.";
    for (auto at = sql.find(schema); at != sql.npos; at = sql.find(schema, at))
        sql.erase(at, schema.size());
    return sql;
}

std::string add_statement(const table_part& part, const std::string& table) {
    const auto name = connection::identifier(part.name);
    if (part.is_index())
        return (part.kind == part_kind::index ? "CREATE INDEX " : "CREATE UNIQUE INDEX ") + name +
               " ON " + table + " " + part.sql;
    return "ALTER TABLE " + table +
           (part.kind == part_kind::generated ? " ADD COLUMN " : " ADD CONSTRAINT ") + name + " " +
           part.sql;
}

const table_part* part_named(const std::vector<table_part>& parts, const std::string& label) {
    const auto found = std::ranges::find(parts, label, &table_part::label);
    return found == parts.end() ? nullptr : &*found;
}

bool has_index(const table_part& part) {
    return part.is_index() || part.kind == part_kind::unique || part.kind == part_kind::exclusion;
}

bool have_same_sql(const table_part& one, const table_part& other) {
    return one.kind == other.kind && without_public(one.sql) == without_public(other.sql);
}

bool is_validated(const table_part& before, const table_part& now) {
    return without_public(before.sql) == without_public(now.sql) + " NOT VALID";
}

std::string rename_statement(const table_part& part, const target_name& table,
                             const std::string& new_name) {
    const auto names = connection::identifier(part.name) + (part.is_index() ? " RENAME" : "") +
                       " TO " + connection::identifier(new_name);
    if (part.is_index()) return "ALTER INDEX " + connection::identifier(table.schema) + "." + names;
    return "ALTER TABLE " + table.quoted() +
           (part.kind == part_kind::generated ? " RENAME COLUMN " : " RENAME CONSTRAINT ") + names;
}

std::string drop_statement(const table_part& part, const target_name& table) {
    const auto name = connection::identifier(part.name);
    if (part.is_index()) return "DROP INDEX " + connection::identifier(table.schema) + "." + name;
    return "ALTER TABLE " + table.quoted() + " DROP CONSTRAINT " + name;
}

}  // namespace weir::connectors::postgres
