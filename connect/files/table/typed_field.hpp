// typed_field: the column for a field of a typed row, and how JSON encodes its values. Pure.
#pragma once

#include "connect/data/column_types.hpp"
#include "connect/files/table/column.hpp"

namespace weir::connect::files {

struct value_source {
    std::string name = {};
    data::encoding is = data::encoding::untyped;  // of an array: that of its elements
    std::int16_t scale = 0;
    bool is_array = false;
    bool is_map = false;
    bool is_instant = false;      // a count of the timestamp is in UTC
    bool ignores_offset = false;  // of a text for a timestamp without a zone
    bool is_exact = false;        // a string is Postgres's text
    std::string_view doubt = {};  // how its values differ from those in the database
    // As in `column`. An array that `is` describes has none.
    std::vector<value_source> children = {};
};

struct typed_field {
    column is;
    value_source source;
};

struct typed_row {
    typed_field fields;  // a record
    // The columns that have the type of the option `numeric`.
    std::vector<std::string> unlimited_numerics;
};

// `row` is the schema of a row in the form WEIR_FORM_ROWS.
typed_row describe_row(const weir_schema& row, const column& numeric);

}  // namespace weir::connect::files
