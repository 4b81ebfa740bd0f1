// column_watch: notices the changes of columns after which older rows may be wrong.
#pragma once

#include "connectors/iceberg/table/table.hpp"

namespace weir::connectors::iceberg {

// The table had the columns `before`, and has just been changed for this record's columns.
void watch_columns(run_context& context, table& target, const std::vector<column>& before,
                   const wanted_table& wanted, const weir_record& record);

// Likewise. Reports a problem if another engine has dropped or renamed a field that it needs.
void watch_lost_columns(const run_context& context, table& target,
                        const std::vector<column>& before, const wanted_table& wanted,
                        const weir_record& record);

// Likewise. Reports a problem if the key has a column that older rows lack, so that no change finds
// them. A definition is followed by a truncate, and a view deletes its former keys.
void watch_new_key(table& target, const std::vector<column>& before, const wanted_table& wanted,
                   const weir_record& record);

// Fails if another engine has dropped or renamed one of these key columns of a copy.
[[nodiscard]] result<> check_key_columns(const run_context& context, const table& target,
                                         const std::vector<std::string>& key);

void warn_of_shorter_key(run_context& context, const table& target,
                         const std::vector<std::string>& key);

// Reports a problem if the options now include a column that older rows lack. Fails if the source
// has renamed an excluded column, because the sink would then write its values.
[[nodiscard]] result<> watch_unwritten(const run_context& context, table& target,
                                       const wanted_table& wanted, const weir_record& record);

// Fails if the option `numeric` was edited, because the stored values may have lost digits.
[[nodiscard]] result<> check_numeric(const run_context& context, table& target,
                                     const wanted_table& wanted);

// Fails if an entry of field.exclude.list misspells a column or its topic, because the sink would
// then write that column. Warns if an entry names a key column, which is always written.
result<> check_exclusions(run_context& context, const wanted_table& wanted,
                          const std::string& topic, bool is_first_row);

}  // namespace weir::connectors::iceberg
