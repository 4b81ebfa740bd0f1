// part_sql: compares a table's parts, and gives the SQL that adds, renames and drops one. Pure.
#pragma once

#include "connectors/postgres/model/table_part.hpp"
#include "connectors/postgres/sink/table_note.hpp"
#include "connectors/postgres/sink/target_table.hpp"

namespace weir::connectors::postgres {

// For comparing SQL: the sink's session does not qualify the names in `public`.
std::string without_public(std::string sql);

const table_part* part_named(const std::vector<table_part>& parts, const std::string& label);
bool has_index(const table_part& part);
bool have_same_sql(const table_part& one, const table_part& other);
// Compares only the quoted constants, such as enum labels.
bool have_same_literals(const table_part& one, const table_part& other);
// Whether the only difference is that `before` is NOT VALID.
bool is_validated(const table_part& before, const table_part& now);
bool is_same_part(const known_part& before, const table_part* now);
bool can_be_written_with(const table_part& part, const sink_options& options);

// `table` is quoted.
std::string add_statement(const table_part& part, const std::string& table);
std::string rename_statement(const table_part& part, const target_name& table,
                             const std::string& new_name);
// Not for a generated column.
std::string drop_statement(const table_part& part, const target_name& table);

// The SQL that drops a part and adds it again. For an inherited part, it alters the parent.
struct part_statements {
    std::string drop;
    std::string add;
    std::string owner = {};
};
part_statements statements_of(const target_table& table, table_part part);

}  // namespace weir::connectors::postgres
