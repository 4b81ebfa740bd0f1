#include "connectors/mysql/server/catalog.hpp"

#include <algorithm>
#include <map>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "base/text/numbers.hpp"
#include "base/text/utf8.hpp"
#include "connectors/mysql/model/engine.hpp"
#include "connectors/mysql/server/column_type.hpp"

namespace weir::connectors::mysql {
namespace {

std::string about_table(const table_name& name) {
    return " WHERE TABLE_SCHEMA = " + quoted_text(name.database) +
           " AND TABLE_NAME = " + quoted_text(name.table);
}

// The server marks the columns of the key that InnoDB and the binlog use, but not their order.
// It uses the first index on them, and only SHOW INDEX promises the server's order of indexes.
result<> read_key(session& server, const table_name& name, std::vector<std::string> marked,
                  described_table& into) {
    enum field : std::uint8_t {
        index = 2,
        column = 4,
        direction = 5,
        prefix = 7,
        type = 10,
        visibility = 13
    };
    if (marked.empty()) return {};
    const auto rows =
        server.query("SHOW INDEX FROM " + quoted_name(name) + " WHERE Non_unique = 0");
    if (!rows) return is_missing_table(rows.error()) ? result<>() : pass(rows);
    for (const auto& row : *rows)
        into.unique_indexes[row[index]].push_back(row[column]);
    const auto& columns = into.definition.columns;
    for (auto first = rows->begin(), end = first; first != rows->end(); first = end) {
        const auto& index_name = (*first)[index];
        end = std::find_if(first, rows->end(),
                           [&](const auto& row) { return row[index] != index_name; });
        const auto is_marked = [&](const auto& row) {
            return std::ranges::count(marked, row[column]) > 0;
        };
        if (end - first != std::ssize(marked) || !std::all_of(first, end, is_marked)) continue;
        for (const auto& row : std::span(first, end)) {
            const auto found = std::ranges::find(columns, row[column], &column_definition::name);
            into.definition.key.push_back(static_cast<std::uint16_t>(found - columns.begin()));
            into.is_descending.push_back(row[direction] == "D");
            into.prefixes.push_back(row[prefix]);
        }
        const auto is_usable = [&](const auto& row) {
            // That field is MySQL's Visible, and from MariaDB 10.6 on its Ignored.
            const bool is_hidden =
                row.size() > visibility && row[visibility] == (server.is_mariadb() ? "YES" : "NO");
            return !is_hidden && row[prefix].empty() && row[type] != "HASH";
        };
        if (std::all_of(first, end, is_usable)) into.ordered_index = index_name;
        break;
    }
    return {};
}

// Whether the order of an index on this column may disagree with comparisons.
bool misorders(const column_definition& column, std::string_view collation, bool is_partitioned) {
    const bool is_thai = collation.starts_with("tis620_thai");
    // The index sorts a CHAR with its padding, but comparisons ignore that.
    if (column.is_padded && (is_thai || collation.contains("nopad"))) return true;
    // Keys that compare equal can be in different partitions.
    return is_partitioned && (is_thai || collation == "latin2_czech_cs");
}

// MySQL's catalog has a TIMESTAMP in the time zone of the session that created the table, and ends
// binary data at a zero byte.
result<> correct_defaults(session& server, const table_name& name, table_definition& table) {
    const auto is_doubtful = [](const column_definition& each) {
        return each.initial &&
               (each.kind == column_kind::binary ||
                (each.kind == column_kind::timestamp && each.initial != now_default));
    };
    if (server.is_mariadb() || std::ranges::none_of(table.columns, is_doubtful)) return {};
    const auto rows = server.query("SHOW CREATE TABLE " + quoted_name(name));
    if (!rows) return rows.error().code == server_code::table_denied ? result<>() : pass(rows);
    if (rows->empty()) return {};
    token_reader tokens(rows->front()[1], 0, name.database);
    auto column = table.columns.end();
    while (!tokens.at_end()) {
        const bool begins_item =
            tokens.depth() == 0 ? tokens.is("(") : tokens.depth() == 1 && tokens.is(",");
        const bool is_default = tokens.depth() == 1 && tokens.is("default");
        tokens.take();
        const auto& next = tokens.peek();
        if (begins_item)
            column = std::ranges::find(table.columns, next.text, &column_definition::name);
        if (!is_default || next.is != token_reader::kind::string || column == table.columns.end() ||
            !is_doubtful(*column))
            continue;
        if (column->kind == column_kind::timestamp)
            column->initial = parse_default(*column, next.text, default_form::value);
        else if (next.text.contains('\0'))
            column->initial = "0x" + base::to_hex(next.text);
    }
    return {};
}

// MySQL's catalog shows the default of an ENUM or SET in hexadecimal if its labels are binary.
void decode_binary_label(column_definition& column) {
    if (column.labels.empty() || column.charset != "binary") return;
    if (!column.initial || !column.initial->starts_with("0x")) return;
    column.initial = base::from_hex(column.initial->substr(2));
    // The catalog ends the default at a zero byte.
    const auto has_zero = [](const std::string& label) { return label.contains('\0'); };
    if (std::ranges::any_of(column.labels, has_zero) || !base::is_utf8(column.initial.value_or("")))
        column.initial.reset();
}

// MySQL's catalog escapes an expression as if it were in quotes.
std::string without_escapes(std::string text) {
    for (auto at = text.find('\\'); at != text.npos; at = text.find('\\', at + 1))
        text.erase(at, 1);
    return text;
}

std::unexpected<error> unsupported(std::string text) {
    return std::unexpected(error{std::move(text), error_kind::permanent, unsupported_table_code});
}

// A hash tells 0 from -0, but comparisons and record keys do not.
result<> check_real_key(session& server, const table_name& name, const table_definition& table,
                        bool is_in_memory) {
    const auto real = std::ranges::find_if(table.key, [&](std::size_t index) {
        const auto kind = table.columns[index].kind;
        return kind == column_kind::float32 || kind == column_kind::float64;
    });
    if (real == table.key.end()) return {};
    const auto hashed =
        server.query("SELECT 1 FROM information_schema.PARTITIONS" + about_table(name) +
                     " AND (PARTITION_METHOD LIKE '%KEY' OR SUBPARTITION_METHOD LIKE '%KEY')");
    if (!hashed) return pass(hashed);
    if (hashed->empty() && !is_in_memory) return {};
    return unsupported("table " + name.text() +
                       " has the engine MEMORY or is partitioned by KEY, so its key column " +
                       table.columns[*real].name +
                       " may have both 0 and -0, which records cannot tell apart; change that "
                       "column to DECIMAL");
}

// Needs any grant on the whole table. Empty if there is no such table.
result<std::string> read_create_text(session& server, const table_name& name) {
    const auto rows = server.query("SHOW CREATE TABLE " + quoted_name(name));
    if (rows) return rows->empty() ? "" : rows->front()[1];
    if (is_missing_table(rows.error())) return "";
    if (rows.error().code != server_code::table_denied) return pass(rows);
    // A view needs another grant.
    const auto view = server.query("SELECT 1 FROM information_schema.TABLES" + about_table(name) +
                                   " AND TABLE_TYPE = 'VIEW'");
    if (!view) return pass(view);
    if (view->empty()) return pass(rows);
    return "";
}

}  // namespace

bool is_system_database(std::string_view name) {
    return name == "mysql" || name == "sys" || name == "information_schema" ||
           name == "performance_schema" || name == "mysql_innodb_cluster_metadata";
}

result<std::vector<catalog_table>> list_tables(session& server) {
    const auto rows = server.query(
        "SELECT TABLE_SCHEMA, TABLE_NAME, ENGINE, TABLE_ROWS FROM "
        "information_schema.TABLES WHERE TABLE_TYPE IN "
        "('BASE TABLE', 'SYSTEM VERSIONED')");
    if (!rows) return pass(rows);
    std::vector<catalog_table> out;
    for (const auto& row : *rows) {
        if (!is_system_database(row[0]))
            out.push_back(
                {{row[0], row[1]}, row[2], base::parse_number<std::int64_t>(row[3]).value_or(0)});
    }
    std::ranges::sort(out, {}, &catalog_table::name);
    return out;
}

result<described_table> describe_table(session& server, const table_name& name) {
    const auto table =
        server.query("SELECT ENGINE, TABLE_TYPE, CREATE_OPTIONS FROM information_schema.TABLES" +
                     about_table(name));
    if (!table) return pass(table);
    described_table out;
    if (table->empty()) return out;
    out.is_view = table->front()[1] == "VIEW" || table->front()[1] == "SEQUENCE";
    if (out.is_view) return out;
    if (table->front()[1] == "SYSTEM VERSIONED")
        return unsupported("table " + name.text() +
                           " is system-versioned, which Weir cannot capture");
    if (base::equals_ignoring_case(table->front()[0], "MRG_MyISAM"))
        return unsupported("table " + name.text() +
                           " is a MERGE table, whose changes the binlog may assign "
                           "to its parts; Weir can capture neither it nor its parts");
    out.engine = base::lower(table->front()[0]);
    // The engine is empty if the server cannot open the table.
    if (!out.engine.empty() && !is_supported_engine(out.engine))
        return unsupported("table " + name.text() + " has the engine " + table->front()[0] +
                           ", so its rows may change without events in the binlog");
    const auto rows = server.query(
        "SELECT COLUMN_NAME, COLUMN_TYPE, IS_NULLABLE, CHARACTER_SET_NAME, COLUMN_DEFAULT IS NULL, "
        "COLUMN_DEFAULT, EXTRA, COLUMN_KEY, COLLATION_NAME "
        "FROM information_schema.COLUMNS" +
        about_table(name) + " ORDER BY ORDINAL_POSITION");
    if (!rows) return pass(rows);
    std::vector<std::string> marked;
    for (const auto& row : *rows) {
        auto column = parse_column_type(row[1]);
        if (!column)
            return fail("column " + row[0] + " of " + name.text() + " has the type " + row[1] +
                        ", which Weir cannot decode. If it is a time in an old format, ALTER TABLE "
                        "... FORCE converts it; change YEAR(2) to YEAR");
        if (server.is_mariadb() && is_hash_name(row[0]))
            return unsupported(
                "column " + row[0] + " of " + name.text() +
                " is named like MariaDB's internal columns, so Weir cannot capture its table");
        column->name = row[0];
        column->is_nullable = row[2] == "YES";
        if (column->kind == column_kind::text || !column->labels.empty())
            column->charset = row[3].empty() ? "binary" : row[3];
        if (row[4] == "0")
            column->initial =
                parse_default(*column, row[5],
                              server.is_mariadb()                    ? default_form::sql
                              : row[6].contains("DEFAULT_GENERATED") ? default_form::expression
                                                                     : default_form::value);
        if (!server.is_mariadb()) decode_binary_label(*column);
        out.definition.columns.push_back(std::move(*column));
        if (row[7] == "PRI") marked.push_back(row[0]);
    }
    if (auto keyed = read_key(server, name, std::move(marked), out); !keyed) return pass(keyed);
    if (auto done = correct_defaults(server, name, out.definition); !done) return pass(done);
    const bool is_in_memory = is_memory_engine(out.engine);
    if (auto done = check_real_key(server, name, out.definition, is_in_memory); !done)
        return pass(done);
    const bool is_partitioned = table->front()[2].contains("partitioned");
    const auto is_misordered = [&](std::size_t index) {
        return misorders(out.definition.columns[index], (*rows)[index][8], is_partitioned);
    };
    if (is_in_memory || std::ranges::any_of(out.definition.key, is_misordered))
        out.ordered_index.clear();
    return out;
}

// MariaDB hides its constraints in information_schema from a user who may only read.
result<std::optional<constrained_columns>> read_constraints(session& server,
                                                            const table_name& name) {
    const auto text = read_create_text(server, name);
    if (!text && text.error().code == server_code::table_denied) return std::nullopt;
    if (!text) return pass(text);
    return read_constrained_columns(token_reader(*text, 0, name.database));
}

result<bool> is_in_use(session& server, const table_name& name) {
    const auto rows =
        server.query("SHOW OPEN TABLES FROM " + quoted_name(name.database) + " WHERE In_use > 0");
    if (!rows) return pass(rows);
    return std::ranges::any_of(*rows, [&](const auto& row) { return row[1] == name.table; });
}

result<bool> writes_other_tables(session& server, const table_name& name) {
    const auto rows = server.query("SELECT 1 FROM information_schema.TABLES" + about_table(name) +
                                   " AND TABLE_TYPE = 'VIEW' UNION ALL SELECT 1 FROM "
                                   "information_schema.TRIGGERS WHERE EVENT_OBJECT_SCHEMA = " +
                                   quoted_text(name.database) +
                                   " AND EVENT_OBJECT_TABLE = " + quoted_text(name.table));
    if (!rows) return pass(rows);
    return !rows->empty();
}

result<std::string> find_stored_function(session& server, const std::set<std::string>& names) {
    if (names.empty()) return "";
    const auto rows = server.query(
        "SELECT ROUTINE_NAME FROM information_schema.ROUTINES WHERE ROUTINE_TYPE = 'FUNCTION' AND "
        "HEX(ROUTINE_SCHEMA) <> HEX('sys') AND ROUTINE_NAME IN (" +
        base::join(names, ", ", [](const auto& each) { return quoted_text(each); }) + ")");
    if (!rows) return pass(rows);
    return rows->empty() ? "" : rows->front()[0];
}

result<std::vector<generated_column>> list_generated_columns(session& server,
                                                             const table_name& name) {
    const auto rows = server.query(
        "SELECT COLUMN_NAME, GENERATION_EXPRESSION, EXTRA FROM information_schema.COLUMNS" +
        about_table(name) + " AND GENERATION_EXPRESSION <> ''");
    if (!rows) return pass(rows);
    std::vector<generated_column> out;
    for (const auto& row : *rows)
        out.push_back({row[0], server.is_mariadb() ? row[1] : without_escapes(row[1]),
                       row[2].contains("STORED")});
    return out;
}

// MySQL's information_schema garbles the names in an expression unless they are ASCII.
result<std::vector<computed_column>> list_computed_columns(session& server,
                                                           const table_name& name) {
    const auto text = read_create_text(server, name);
    if (text) return read_computed_columns(token_reader(*text, 0, name.database));
    if (lacks_grant(text.error())) return {};
    return pass(text);
}

result<bool> has_primary_key(session& server, const table_name& name) {
    const auto rows = server.query("SELECT 1 FROM information_schema.STATISTICS" +
                                   about_table(name) + " AND INDEX_NAME = 'PRIMARY'");
    if (!rows) return pass(rows);
    return !rows->empty();
}

result<bool> may_read(session& server, const table_name& name) {
    const auto probe = server.execute("SELECT 1 FROM " + quoted_name(name) + " LIMIT 0");
    if (probe || is_missing_table(probe.error())) return true;
    if (probe.error().code != server_code::table_denied) return pass(probe);
    return false;
}

std::vector<std::string> read_grants(session& server) {
    std::vector<std::string> out;
    if (const auto rows = server.query("SHOW GRANTS")) {
        for (const auto& row : *rows)
            out.push_back(row[0]);
    }
    return out;
}

result<> check_same_grants(session& server, const std::vector<std::string>& earlier) {
    if (read_grants(server) == earlier) return {};
    return fail("reconnecting after a change of the user's grants", error_kind::temporary);
}

result<std::vector<table_name>> list_child_tables(session& server) {
    const auto rows = server.query(
        "SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.KEY_COLUMN_USAGE WHERE "
        "REFERENCED_TABLE_NAME IS NOT NULL AND ORDINAL_POSITION = 1");
    if (!rows) return pass(rows);
    std::vector<table_name> out;
    for (const auto& row : *rows)
        out.push_back({row[0], row[1]});
    std::ranges::sort(out);
    out.erase(std::ranges::unique(out).begin(), out.end());
    return out;
}

// MariaDB hides REFERENTIAL_CONSTRAINTS from a user who may only read.
result<std::vector<cascading_key>> read_cascades(session& server, const table_name& child) {
    const auto text = read_create_text(server, child);
    if (!text) return pass(text);
    if (text->empty()) return {};
    return read_cascading_keys(token_reader(*text, 0, child.database));
}

result<> check_readable(session& server, const table_name& name, const std::string& condition) {
    const auto read =
        server.execute("SELECT * FROM " + quoted_name(name) +
                       (condition.empty() ? "" : " WHERE (" + condition + "\n)") + " LIMIT 0");
    if (!read || server.is_mariadb()) return read;
    // MySQL does not check the grants of invisible columns for that query.
    const auto text = read_create_text(server, name);
    if (!text) return pass(text);
    if (!text->contains(" INVISIBLE")) return {};
    const auto columns = base::join(read_column_names(token_reader(*text, 0, name.database)), ", ",
                                    [](const auto& each) { return quoted_name(each); });
    return server.execute("SELECT " + columns + " FROM " + quoted_name(name) + " LIMIT 0");
}

}  // namespace weir::connectors::mysql
