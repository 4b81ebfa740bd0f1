#include "connectors/postgres/sink/part_sql.hpp"

#include <algorithm>

#include "base/text/java_hash.hpp"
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

bool have_same_literals(const table_part& one, const table_part& other) {
    const auto literals = [](const table_part& part) {
        std::string out;
        bool is_inside = false;
        for (const char each : part.sql) {
            is_inside ^= each == '\'';
            if (is_inside) out += each;
        }
        return out;
    };
    return literals(one) == literals(other);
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

// A rename of a column changes a part's SQL, and a change of its type the OID.
bool is_same_part(const known_part& before, const table_part* now) {
    return now != nullptr && (now->id == before.id || base::java_hash(now->sql) == before.checksum);
}

// A foreign key must wait for the commit, unless the sink's writes do not check it.
bool can_be_written_with(const table_part& part, const sink_options& options) {
    if (part.kind != part_kind::foreign_key || options.skips_triggers) return true;
    return part.sql.contains(" DEFERRABLE") && !part.sql.contains(" ON ");
}

part_statements statements_of(const target_table& table, table_part part) {
    if (part.kind == part_kind::generated) {
        const auto& column = table.columns[*table.index_of(part.name)];
        return {"ALTER TABLE " + table.owner_of(column) + " DROP COLUMN " + column.quoted, ""};
    }
    const auto owner =
        part.origin ? target_name{part.origin->schema, part.origin->table} : table.name;
    if (part.origin) part.name = part.origin->name;
    return {drop_statement(part, owner), add_statement(part, owner.quoted()), owner.quoted()};
}

}  // namespace weir::connectors::postgres
