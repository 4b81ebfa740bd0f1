// codec: what a column's values are in an event: chosen once for a column from its type, modifier
// and the options; then from Postgres's text to a value without a look at the type again. Pure;
// memory is the batch's.
//
// Rules: Debezium's reference, "PostgreSQL connector: data type mappings". Where its mapping loses
// something, ours does not: see ../README.md, "Differences from Debezium".
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "connect/cdc/model/relation.hpp"
#include "connect/cdc/types/schema_book.hpp"
#include "connect/cdc/types/value_options.hpp"
#include "connect/data/arena.hpp"

namespace weir::connect::cdc {

using connect::data::arena;

enum class form : std::uint8_t {
    text,
    label,  // of an enum
    boolean,
    integer,  // schema->type says how wide
    real,
    decimal_fixed,
    decimal_variable,
    decimal_text,
    money,
    money_real,
    money_text,
    bytes,
    base64,
    base64_url_safe,
    hex,
    bit,
    bits,
    date_days,
    date_connect,
    date_iso,
    time_ms,
    time_us,
    time_ns,
    time_connect,
    time_iso,
    timestamp_ms,
    timestamp_us,
    timestamp_ns,
    timestamp_connect,
    timestamp_iso,
    zoned_time,
    zoned_timestamp,
    interval_us,
    interval_iso,
    hstore_json,
    hstore_map,
    point,
    line,
    segment,
    box,
    path,
    polygon,
    circle,
    spatial,  // PostGIS: EWKB in hexadecimal
    vector,   // pgvector: [1,2,3]
    array,
    verbatim,       // Postgres's text of a value that is no text, so no rule truncates it
    verbatim_list,  // likewise, of an array with one dimension that begins at 1
};

// Why a text is no value: a static text that names no value; null when it is one.
using failure = const char*;

struct codec {
    form is = form::text;
    int scale = 0;         // decimal
    int digits = -1;       // zoned_timestamp: behind the point; -1: as many as are needed
    int dimensions = 1;    // array
    char delimiter = ',';  // array
    const weir_schema* schema = nullptr;  // optional, without a default
    std::unique_ptr<codec> element;       // array
    std::vector<std::string> labels = {};
    bool encodes_text = false;   // binary forms: the bytes are the text of an unmapped type
    bool may_cut_bytes = false;  // binary forms: a truncate rule applies
    bool has_uuid_placeholder = false;
    const weir_value* debezium_initial = nullptr;  // a default that only the dialect can convert
    // A dialect's own conversion, which replaces that of the form.
    failure (*convert)(const codec& with, std::string_view text, arena& memory,
                       weir_value& out) = nullptr;
};

struct column_type {
    oid type = 0;
    std::int32_t modifier = -1;
    int dimensions = 1;    // of its arrays
    char collation = 'b';  // as in model/relation.hpp
};
// Nothing: the column is left out (of an unknown type, and the options say so).
std::optional<codec> make_codec(const column_type& of, const type_map& types,
                                const value_options& options, schema_book& book);
// For format = "exact". SQL reads an array as text unless `of.dimensions` is 1.
codec make_exact_codec(const column_type& of, const type_map& types, schema_book& book);
// The parameters of a row's schema that tell SQL about unchanged TOAST values. `omitted` are the
// names of the fields that the row lacks.
std::vector<std::pair<std::string, std::string>> row_hints(const std::vector<std::string>& omitted,
                                                           const value_options& options);
// Text whatever the type is: for columns that are masked or hashed.
codec text_codec(schema_book& book);

extern const failure not_read;
// The array has another number of dimensions than the codec.
extern const failure other_dimensions;
// A value of an enum is none of the labels that are known.
extern const failure other_label;
// A TOAST value did not come, and no value of its type can stand for it.
extern const failure no_placeholder;
struct decode_state {
    // Whatever the schema says of them.
    bool any_dimensions = false;
    bool any_label = false;
    int dimensions = 0;  // given with other_dimensions: what the array has
};
failure decode(const codec& with, std::string_view text, arena& memory, weir_value& out,
               decode_state& state);
// The same without codec::convert, which may call it.
failure decode_form(const codec& with, std::string_view text, arena& memory, weir_value& out);

// Bytes as the codec of a bytea has them.
weir_value binary_value(const codec& with, std::string_view bytes, arena& memory);

// What stands for a TOAST value that did not come, as Debezium encodes it for the type; a failure
// where there is no such value.
failure decode_placeholder(const codec& with, std::string_view placeholder, arena& memory,
                           weir_value& out);

// The literal of pg_get_expr's text of a default: '-1'::integer, 'it''s'::text, 12.5, true. Nothing
// for NULL, and for what has to be computed.
std::optional<std::string> literal_of(std::string_view expression);
// The default in a schema: the literal, or, of a column that is NOT NULL and has another default,
// what Debezium has there: zero, an empty text, the epoch. Null for none. Lives in `book`.
const weir_value* initial_of(const codec& with, const column& of, schema_book& book);
// The default that Debezium's schema has, with its guesses and omissions. Null for none.
const weir_value* debezium_initial_of(const codec& with, const column& of, schema_book& book);
// Debezium's value for a NOT NULL column whose value is unknown: the default, or else zero, an
// empty text or the epoch. Lives in `book`.
const weir_value* fill_value(const codec& with, const column& of, schema_book& book);

}  // namespace weir::connect::cdc
