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
// Orders the records of a topic across its partitions: see connect/worker/FORMAT.md.
inline constexpr std::string_view order_header = "__weir.order";
inline constexpr std::string_view debezium_placeholder = "__debezium_unavailable_value";
// How the key of a table's definition event begins.
inline constexpr std::string_view definition_key_prefix = R"({"__weir.definition")";

// Schema parameters by which a source adds to the header. Converters do not write them.
inline constexpr std::string_view hint_prefix = "__weir.";
inline constexpr std::string_view encoding_hint = "__weir.encoding";  // a letter; a scale
inline constexpr std::string_view caveat_hint = "__weir.caveat";      // a letter
inline constexpr std::string_view details_hint = "__weir.details";    // see details_of()
inline constexpr std::string_view array_hint = "__weir.array";        // the string is an array
inline constexpr std::string_view omitted_hint = "__weir.omitted";    // of a row; one per column
inline constexpr std::string_view renamed_hint = "__weir.renamed";    // likewise
// Of an Avro record: a field's name, a line feed, and a former name or the text of its default.
inline constexpr std::string_view alias_hint = "__weir.alias";
inline constexpr std::string_view default_hint = "__weir.default";
// Likewise, the default in a Connect schema. It may be newer than its field.
inline constexpr std::string_view initial_hint = "__weir.initial";
constexpr std::pair<std::string_view, std::string_view> split_hint(std::string_view text) {
    const auto end = text.find('\n');
    return {text.substr(0, end), text.substr(end + 1)};
}
inline constexpr std::string_view placeholder_hint = "__weir.placeholder";  // of a row
inline constexpr std::string_view exact_hint = "__weir.exact";              // of a row
inline constexpr std::string_view filled_hint = "__weir.filled";            // of the whole value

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
    interval = 'v',
    // Since version 2.
    character = 'c',
    citext = 'C',
    label = 'e',
    inet = 'a',
    cidr = 'A',
    hex = 'x',
    base64_text = 'B',
    base64_url = 'Y',
    decimal_text = 'm',
    decimal_double = 'D',
    decimal_number = 'M',
    json = 'J'
};

constexpr bool has_scale(encoding of) {
    return of == encoding::decimal || of == encoding::decimal_double;
}

// How a column differs from the column in the database. The values are the letters of the header.
enum class caveat : char {
    none = 0,
    order = 'o',
    label_order = 'l',
    equality = 'e',
    money = 'm',
    other_type = 't',
    bit_string = 'b',  // likewise, but its text is known to be binary digits
    interval_length = 'i',
    rounded = 'r',
    milliseconds = 's',
    // No differences: they keep the logical type of a column that was read from Avro.
    avro_type = 'a',
    instant = 'z'  // a timestamp with time zone, counted since 1970 in UTC
};

constexpr bool is_avro_mark(caveat of) {
    return of == caveat::avro_type || of == caveat::instant;
}

struct column_type {
    encoding is = encoding::untyped;
    std::int16_t scale = 0;  // of a decimal
    bool is_array = false;
    caveat differs = caveat::none;
    std::string labels = {};  // of an enum, in order with commas between

    bool operator==(const column_type&) const = default;
};

struct typed_column {
    std::string name;
    column_type type;

    bool operator==(const typed_column&) const = default;
};
using typed_columns = std::vector<typed_column>;

// What a record is to its writer. The values are the letters of the header.
enum class record_role : char {
    captured = 's',  // the value itself says which change it is
    result = 'r',    // of a transform that is no view
    insert = 'c',    // of a view, as are the next two
    upsert = 'u',
    removal = 'd'
};

constexpr bool is_view_role(record_role role) {
    return role == record_role::insert || role == record_role::upsert ||
           role == record_role::removal;
}

struct row_types {
    typed_columns columns;                  // empty: untyped
    std::vector<std::string> omitted = {};  // unchanged TOAST values that the row lacks
    std::string placeholder = {};           // for such a value; empty: Debezium's
    record_role role = record_role::captured;
    bool is_exact = false;  // values other than booleans and integers are Postgres's text
    // A digit per column: where the record has a fill value; see `;f` in FORMAT.md.
    std::string filled = {};
    std::vector<std::string> renamed = {};   // the columns that a sink's steps have renamed
    std::vector<std::string> aliases = {};   // the values of alias_hint
    std::vector<std::string> defaults = {};  // of default_hint, unless the row is of a table
    std::vector<std::string> initials = {};  // of initial_hint
    // A column's name, a line feed, and its details_hint. No part of its type, because older
    // records of the same column lack it.
    std::vector<std::string> details = {};

    bool operator==(const row_types&) const = default;
};

// By the schema's name and type, without its hints.
encoding encoding_of(const schema& of);
column_type column_type_of(const schema& of);
// The schema of a change event's `after`; any other schema is returned as it is.
const schema& row_of(const schema& of);
// The fields of a struct; for a Debezium event, those of its row.
row_types types_of(const schema& of);
// What the column's type does not say, as in `;n` of FORMAT.md: "P,S" of a decimal or an array of
// decimals, or element_details() of an array of arrays. May be empty.
std::string details_of(const schema& of);
std::string element_details(const schema& array);
std::string_view details_in(const row_types& types, std::string_view column);
// The reverse of types_of(), without the role. Only the hints of the fields describe the values,
// except that nested columns keep their schemas in `declared`, from which the types were read.
class schema_store;
const schema* schema_of(const row_types& types, schema_store& store,
                        const schema* declared = nullptr);
// Whether the schema is that of a Debezium event or row.
bool is_captured_table(const schema& of);

// The values of the headers: version 1 for a captured table, and version 2 if it says more.
std::vector<std::string> write_types_headers(const row_types& types);
// `captured` for version 1; nothing if the header has an unknown version or role.
std::optional<record_role> role_in(std::string_view header);
// Whether the header is that of a row with only the columns `schema` and `payload`.
bool has_envelope_columns(std::string_view header);
// Takes the names from `row`, a JSON object. Nothing if the header does not describe this row.
std::optional<row_types> read_types_header(std::string_view header, const value& row);

}  // namespace weir::connect::data
