// definition: numbers a table's columns, compares its definitions, and writes the content of
// definition events. Pure.
#pragma once

#include "connect/cdc/events/table_schema.hpp"
#include "connectors/mysql/binlog/statement.hpp"
#include "connectors/mysql/source/options.hpp"
#include "connectors/mysql/tables/table_state.hpp"

namespace weir::connectors::mysql {

struct definition_change {
    bool is_any = false;  // of names, types or the key
    // What it does to earlier records, beyond what the statement has shown.
    row_effect effect = row_effect::none;
    std::string_view reason = {};  // continues "table NAME "
};
// The table has a definition.
definition_change compare_definitions(const table_state& table, const table_definition& next,
                                      const cdc::event_options& options);

// Whether `next` differs from the table's stored definition, other than by the columns that
// statements have added or dropped.
bool has_unlogged_columns(const table_state& table, const table_definition& next);

// Whether a column keeps all its values in a new type, and so keeps them distinct.
bool keeps_key_values(const column_definition& before, const column_definition& now);
// Whether a copy can convert the column to its new type without altering a value.
bool keeps_copied_values(const column_definition& before, const column_definition& now);
// Whether these columns of the table's definition have the same values in `next`.
bool keeps_columns(const table_state& table, std::span<const std::uint16_t> columns,
                   const table_definition& next);

// A column keeps its number while it keeps its name. No number is used twice.
void number_columns(table_state& table, const table_definition& next);
void forget_column(table_state& table, std::string_view name);
// Does not ask the catalog, which may be ahead of the stream.
bool may_have_column(const table_state& table, const std::string& column);

// Those of the table's statements, or else of its definition.
declared_types declared_types_of(const table_state& table);
// Applies an ALTER of the table, or of its shadow. Call it before the table's column names
// are followed.
declared_types types_after(declared_types types, const statement& parsed, const table_state& table);

// Digests of what the options do to the table's rows, and to its keys.
std::pair<std::string, std::string> option_digests(const cdc::relation& table,
                                                   const cdc::table_schema& schema,
                                                   const source_settings& settings);

// The columns whose default a rule keeps out of the records. Rows may have it as their value.
std::vector<std::size_t> hidden_defaults(const cdc::relation& table,
                                         const cdc::table_schema& schema,
                                         const cdc::event_options& options);
// The NOT NULL columns that may yet hold an invalid date.
std::vector<std::size_t> required_dates(const table_state& table);

// Its topic, and whether the format is exact, which a sink copies to another table.
std::string destination_of(const cdc::relation& table, const cdc::event_options& options);

std::string definition_json(const table_state& table, const cdc::table_schema& schema,
                            const cdc::event_options& options);
std::string removal_json(const table_state& table, std::string_view cause);

}  // namespace weir::connectors::mysql
