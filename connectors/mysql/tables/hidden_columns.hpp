// hidden_columns: lets column rules follow renamed and copied columns, and finds the rules that do
// not have the effect that a user expects. Pure.
#pragma once

#include "connect/cdc/events/table_schema.hpp"
#include "connectors/mysql/tables/table_state.hpp"

namespace weir::connectors::mysql {

// Lets column rules follow a renamed column.
void note_renamed_columns(table_state& table,
                          std::span<const std::pair<std::string, std::string>> renames);
// Lets the rules that match the names of `former` match `table` too.
void inherit_names(const table_state& former, table_state& table);
// Likewise for a successor or a copy, which must have the same hidden columns.
void pass_rules(const table_state& former, table_state& table);
// Like pass_rules(), but keeps the rules that `table` already has from other candidates.
void guess_rules(const table_state& former, table_state& table);
// Ignores case, as the server does.
bool has_column(const table_definition& definition, std::string_view name);
// The columns that the stream has shown of the table, or that it is expected to have.
std::vector<std::string> followed_columns(const table_state& table);
// Adds the columns that an ALTER creates, and the new names of expected ones.
void expect_columns(std::vector<std::string>& expected, const statement& parsed);
// For a message; empty if there are none.
std::string unexpected_columns(const table_state& table, const table_definition& next);
// Whether the definition has the columns of `former`, apart from renamed hidden columns.
bool resembles(const table_definition& definition, const table_state& former);
// If a hidden column is gone and the binlog has not shown why, any new column may be that one. They
// all get its rules. Returns these guesses for a message; empty if there are none.
std::string inherit_rules(table_state& table, const table_definition& next);
constexpr std::uint32_t all_characters = UINT32_MAX;
// How many characters of a value the rules leave; 0 if they exclude, mask or hash the column.
std::uint32_t shown_characters(const cdc::column_rules& rules, const cdc::relation& table,
                               const cdc::column& column);
// Null if no plan has the column with this index.
const cdc::column_plan* find_plan(std::span<const cdc::column_plan> plans, std::size_t index);
// The rule that changes the values of this column in records; null if they are whole or absent.
const cdc::column_change* effective_change(const cdc::table_schema& schema, std::size_t index);
// The hidden columns, except those that only a rule for all tables of a database truncates.
std::vector<std::string> columns_with_own_rules(const table_state& table);
bool has_own_rules(const table_state& table);
// Whether any rule does more than truncate all columns of a database. It need not match yet.
bool hides_columns(const cdc::column_rules& rules, const std::map<table_name, table_state>& tables);
// Remembers the columns of the table's relation for inherit_rules().
void note_hidden_columns(table_state& table, const cdc::column_rules& rules);
void add_aliases(const table_state& table, cdc::relation& into);

// These two apply the rules to a column by its name and its aliases.
bool captures_column(const cdc::column_rules& rules, const table_state& table,
                     const std::string& column);
std::uint32_t shown_of(const cdc::column_rules& rules, const table_state& table,
                       const std::string& column);
// Like shown_of(), but 0 if columns.include leaves the column out.
std::uint32_t delivered_characters(const cdc::column_rules& rules, const table_state& table,
                                   const std::string& column);
// Whether a rule for this table may cut the column's values. Its type need not be known.
bool may_truncate(const cdc::column_rules& rules, const table_state& table,
                  const std::string& column);
// Whether a rule changes the column, but not all columns of its table.
bool has_column_rule(const cdc::column_rules& rules, const table_state& table,
                     const std::string& column);
// The columns of the table's definition of which the rules show less than its last records did.
std::vector<std::string> newly_hidden_columns(const cdc::column_rules& rules,
                                              const table_state& table);
// Whether `table`, whose columns are `now`, has only columns of `former` and shows a hidden one.
bool may_have_replaced(const table_state& former, const table_state& table,
                       const table_definition& now, const cdc::column_rules& rules);

// Names the columns that a rule should truncate, but cannot; empty if there are none. A rule for
// all columns of the table is not meant for its numbers and times.
std::string uncut_problem(const cdc::table_schema& schema, const table_definition& definition,
                          const cdc::column_rules& rules);
// Why the rules make the table's record keys wrong or revealing; empty if they do not.
std::string key_rule_problem(const cdc::table_schema& schema, const cdc::event_options& options);
// Names a column whose value in record keys differs from that in rows; empty if there is none.
std::string key_rule_warning(const cdc::table_schema& schema, const cdc::column_rules& rules);

// The table with all columns that the source has known, and their former names.
cdc::relation known_columns(const table_state& table);
// Whether the rule names one of those columns.
bool matches_rule(const table_state& table, const cdc::name_pattern& rule);

// Whether a rule hides any part of a value in the table's key.
bool hides_key(const table_state& table);

}  // namespace weir::connectors::mysql
