// record_values: the values for a record's own columns, such as _offset, and the members of its
// key. The record's value has the form WEIR_FORM_ROWS. Pure.
#pragma once

#include "connect/files/table/table_layout.hpp"
#include "connect/files/table/value_converter.hpp"

namespace weir::connect::files {

// For an origin up to `operation`. `key` has the key's bytes, or is null.
weir_value record_value(const weir_record& record, const weir_value& key, column_origin from,
                        const column& to, data::arena& memory);
// How those values are encoded. `row` describes the record's row.
value_source record_source(column_origin from, const column& to, const value_source& row);

// The scalar members of a key that is a JSON object, also beside a schema; otherwise null.
weir_value key_object(std::string_view key, data::arena& memory);

// Whether each member of the key has a column of its name.
bool has_key_columns(std::string_view key, const table_layout& layout, bool allows_nested);
// The value's row. For a line that is not UTF-8, it has the bytes, so that they count as unfit.
weir_value unrepaired_row(const weir_value& value, data::arena& memory);

// Null if the row lacks the member. Rows nearly always have their members in the same order, so
// `hint` follows them.
const weir_value* find_member(const weir_value& row, std::string_view name, std::size_t& hint);
// The unchanged TOAST columns that rows of this schema lack.
std::vector<std::string_view> omitted_columns(const weir_schema* row);

std::string unlimited_numeric_warning(std::string_view column);
// `subject` is as in "column "a" (date) is infinite".
std::string unfit_warning(const std::string& subject, value_fit fit, const weir_record& first);

}  // namespace weir::connect::files
