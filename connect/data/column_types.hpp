// column_types: how the columns of a row are encoded in JSON. Without a schema, a decimal looks
// like a string and a date like a number, so records of captured tables carry their types in a
// header. FORMAT.md specifies it. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "connect/data/value.hpp"

namespace weir::connect::data {

inline constexpr std::string_view types_header = "__weir.types";

// The values are the letters of the header.
enum class encoding : char {
    untyped = '?',
    boolean = 'b',
    int16 = 'h',
    int32 = 'i',
    int64 = 'l',
    float32 = 'f',
    float64 = 'g',
    text = 's',
    base64 = 'y',
    decimal = 'n',
    variable_decimal = 'N',
    json_text = 'j',
    uuid = 'u',
    date = 'd',
    time_ms = 'p',
    time_us = 'q',
    time_ns = 'r',
    timestamp_ms = 'P',
    timestamp_us = 'Q',
    timestamp_ns = 'R',
    zoned_timestamp = 'z',
    interval = 'v'
};

struct column_type {
    encoding is = encoding::untyped;
    std::int16_t scale = 0;  // of a decimal
    bool is_array = false;

    bool operator==(const column_type&) const = default;
};

struct typed_column {
    std::string name;
    column_type type;

    bool operator==(const typed_column&) const = default;
};
using typed_columns = std::vector<typed_column>;

// The fields of a struct; for a Debezium event, those of its row.
typed_columns columns_of(const schema& of);
// Whether the schema is that of a Debezium event or row.
bool is_captured_table(const schema& of);

std::string write_types_header(const typed_columns& columns);
// Takes the names from `row`, a JSON object. Nothing if the header does not describe this row.
std::optional<typed_columns> read_types_header(std::string_view header, const value& row);

}  // namespace weir::connect::data
