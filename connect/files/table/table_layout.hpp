// table_layout: the columns of a file of records, and what fills each of them. Pure.
#pragma once

#include <optional>

#include "connect/files/record_fields.hpp"
#include "connect/files/table/column.hpp"

namespace weir::connect::files {

enum class column_origin : std::uint8_t {
    topic,
    partition,
    offset,
    timestamp,
    key,
    value,
    operation,
    unchanged,  // the names of the TOAST columns whose values the change lacks
    member,     // of the row, by the column's name
    row,        // all members
};

struct table_layout {
    std::vector<column> columns;
    std::vector<column_origin> origins;

    bool operator==(const table_layout&) const = default;
    bool has(column_origin origin) const;
    bool has_members() const { return has(column_origin::member) || has(column_origin::row); }

    // Widens the column of that origin, or adds one. A member keeps its name; another column of
    // that name gets a further underscore.
    void add(column added, column_origin origin);
    // Adds the record's own columns, such as _offset, with their usual names and types.
    void add_record_columns(std::initializer_list<column_origin> wanted);
    void add_all(const table_layout& other);
    // Adds a column for each field. `row` is the type of a typed value.
    void add_fields(const std::vector<record_field>& fields, const column* row);
};

// `member` unless it is the name of a record's own column.
column_origin origin_named(std::string_view name);

}  // namespace weir::connect::files
