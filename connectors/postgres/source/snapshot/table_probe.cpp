#include "connectors/postgres/source/snapshot/table_probe.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "base/text/lists.hpp"
#include "connectors/postgres/database/cells.hpp"

namespace weir::connectors::postgres {
namespace {

constexpr std::size_t first_column = 2;  // of the table's, in the answer to a probe
// A result's description has a domain's base type.
constexpr std::string_view any_type = "-";

// Of tables that are read along: each has its lock by now.
constexpr std::string_view others_are_as_they_were =
    "NOT EXISTS (SELECT FROM pg_locks l JOIN pg_class o ON o.oid = l.relation "
    "WHERE l.pid = pg_backend_pid() AND l.locktype = 'relation' AND o.relkind IN ('r', 'm') "
    "AND o.oid >= 16384 AND o.relfilenode <> pg_relation_filenode(o.oid))";

}  // namespace

std::string before_query(const std::vector<oid>& tables) {
    const auto ids = base::join(tables, ",", [](oid each) { return std::to_string(each); });
    // A partitioned table has no file.
    return "SELECT c.oid, nullif(c.relfilenode, 0), array_agg(a.attnum || ' ' || "
           "CASE t.typtype WHEN 'd' THEN '" +
           std::string(any_type) +
           "' ELSE t.oid::text END || ' ' || a.attname) FROM pg_class c LEFT JOIN (pg_attribute a "
           "JOIN pg_type t ON t.oid = a.atttypid) ON a.attrelid = c.oid AND a.attnum > 0 "
           "AND NOT a.attisdropped WHERE c.oid = ANY ('{" +
           ids + "}'::oid[]) GROUP BY c.oid, c.relfilenode";
}

tables_before before_in(const rows& answer) {
    tables_before out;
    out.reserve(answer.size());
    for (std::size_t row = 0; row < answer.size(); ++row) {
        out.emplace(number_from<oid>(answer.text(row, 0)),
                    table_before{.file = std::string(answer.text(row, 1)),
                                 .columns = array_items(answer.text(row, 2))});
    }
    return out;
}

std::string probe_of(const probed_table& table) {
    return "SELECT pg_relation_filenode(" + std::to_string(table.id) + "), " +
           std::string(table.has_others ? others_are_as_they_were : "true") +
           ", weir_rows.* FROM (SELECT) AS one LEFT JOIN (SELECT " + table.columns + " FROM " +
           table.from + " LIMIT 0) AS weir_rows ON true";
}

std::optional<std::string> alteration_in(const rows& answer, const tables_before& before,
                                         const probed_table& table, const relation& of) {
    const auto found = before.find(table.id);
    if (found == before.end()) return "was recreated";
    const auto& [file, columns] = found->second;
    if (answer.text(0, 0) != file || answer.text(0, 1) != "t") return "was rewritten";
    for (std::size_t index = 0; index < of.columns.size(); ++index) {
        const auto now = answer.origin_of(first_column + index);
        if (now.number <= 0) continue;
        if (now.table != table.id) {
            if (table.is_select) continue;
            return "was replaced by another table with the same name";
        }
        const auto& name = of.columns[index].name;
        const auto was = [&](std::string_view type) {
            const auto text = std::to_string(now.number) + " " + std::string(type) + " " + name;
            return std::ranges::find(columns, text) != columns.end();
        };
        if (!was(std::to_string(now.type)) && !was(any_type))
            return "was altered (column " + name + ")";
    }
    return std::nullopt;
}

bool is_unknown_name(const database_error& error) {
    constexpr std::array<std::string_view, 4> states = {"3F000", "42P01", "42703", "42809"};
    return std::ranges::find(states, error.sqlstate) != states.end();
}

std::string fate_query(oid table) {
    return "SELECT has_table_privilege(c.oid, 'SELECT') IS NULL, c.relrowsecurity "
           "FROM pg_class c WHERE c.oid = " +
           std::to_string(table);
}

table_fate fate_in(const rows& answer) {
    if (answer.size() == 0) return {.is_gone = true};
    return {.is_gone = answer.text(0, 0) == "t", .had_row_security = answer.text(0, 1) == "t"};
}

}  // namespace weir::connectors::postgres
