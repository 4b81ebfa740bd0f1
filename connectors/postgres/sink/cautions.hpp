// cautions: what in a target table or in the options can make the copy differ without an error.
// Pure.
#pragma once

#include "connectors/postgres/sink/outline.hpp"
#include "connectors/postgres/sink/target_table.hpp"

namespace weir::connectors::postgres {

inline bool may_name_large_object(std::string_view type) {
    return type == "oid" || type == "lo" || type.ends_with(".lo");
}

// Whether each value of the first type keeps its meaning in the second.
bool widens(std::pair<std::string_view, std::string_view> types);
// Whether Postgres converts each value to the second type as MySQL does, and without a loss.
bool holds_values(const outline_column& before, const outline_column& now);
// Whether the column has a time zone, and this type has none.
bool takes_for_utc(const target_column& column, std::string_view type);
// Whether the column may round a value of this type.
bool rounds(const target_column& column, std::string_view type);

// Warnings. `table` is null if it does not exist; `source` is null for records that are no events.
std::vector<std::string> cautions_of(const target_table* table, const table_outline* source,
                                     const sink_options& options);

// For typed records that are no events: a warning for each column that may change their values.
std::vector<std::string> conversions_of(const table_outline& records, const target_table& table);

// A warning for each key column in field.exclude.list.
std::vector<std::string> excluded_keys_of(const table_outline& source, const sink_options& options,
                                          std::string_view topic);

struct outline_change {
    const table_outline& before;
    const table_outline& now;
};
// Why writing the new columns may reveal an excluded one; empty if it cannot.
std::string exposure_of(const outline_change& change, const sink_options& options,
                        std::string_view topic);
// A text for table_notes::note_difference() for each column that rounds a type that has become
// finer.
std::vector<std::string> roundings_of(const outline_change& change, const target_table& table,
                                      bool is_captured);
// Like roundings_of(), for each new column of the records whose column existed with an unfit type.
std::vector<std::string> mismatches_of(const outline_change& change, const target_table& table);
// The new or changed columns of the records for which takes_for_utc() holds.
std::vector<std::string> zoned_columns_of(const outline_change& change, const target_table& table);
// Whether two programs may store different values in the column for one value of the records.
bool has_several_notations(const outline_column& records, const target_column& column);
// The texts of roundings_of() that no longer hold, because the change undoes an earlier one.
std::vector<std::string> undone_roundings_of(const outline_change& change,
                                             const target_table& table, bool is_captured);
// Like roundings_of(), for each bytea column of a copy that gets strings. Nothing in them shows an
// encoding.
std::vector<std::string> encoded_bytes_of(const table_outline& records, const target_table& table);

}  // namespace weir::connectors::postgres
