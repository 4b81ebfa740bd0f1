// column: a column of a table in a lake, with the types that Parquet and Iceberg share. Pure.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

namespace weir::connect::files {

enum class column_kind : std::uint8_t {
    boolean,
    int32,
    int64,
    float32,
    float64,
    decimal,
    date,
    timestamp,    // microseconds, without a zone
    timestamptz,  // microseconds, in UTC
    string,
    json,  // a string in the file, which holds a JSON document
    binary,
    list,    // one child
    map,     // a key, which is never null, and a value
    record,  // at least one child
};

inline constexpr int precision_max = 38;

struct column {
    std::string name = {};
    column_kind kind = column_kind::string;
    int precision = 0;  // of a decimal
    int scale = 0;
    std::vector<column> children = {};
    // Only in Iceberg. A batch has the levels of a nullable column even if it is required.
    int id = 0;
    bool is_required = false;
    std::string doc = {};

    bool operator==(const column&) const = default;
};

inline bool is_number(const column& of) {
    return of.kind >= column_kind::int32 && of.kind <= column_kind::decimal;
}
column list_of(column element);
// The column for Postgres's numeric(P,S), whose scale may be negative or above the precision.
// Its precision may exceed precision_max.
column decimal_column(int precision, int scale);
// 4, 8, or the size of the big-endian form above 18 digits.
std::size_t decimal_bytes(int precision);
// A decimal's digits as an integer, from two's complement in big-endian order with 1 to 16 bytes.
__int128 unscaled_of(std::string_view big_endian);
// Appends such an integer in the form of leaf_values::values.
void append_unscaled(__int128 unscaled, int precision, std::string& out);
// As Postgres names it.
std::string type_name(const column& of);
// The narrowest type that holds the values of both, under the first one's name.
column widened(const column& first, const column& second);

// A type by Postgres's name, such as "numeric(10,2)[]". `numeric` stands for a numeric without a
// precision of up to 38 digits.
std::expected<column, std::string> parse_type(std::string_view text, const column& numeric);

// Splits at the commas outside brackets and quotes, and trims the items.
std::vector<std::string_view> split_list(std::string_view text);
// Removes a name, which may be in double quotes, from the front. Empty if there is none.
std::string take_name(std::string_view& definition);

struct column_list_entry {
    column is;
    bool uses_numeric_option = false;
};
// The list of CREATE TABLE: "id bigint, \"a b\" text". Names keep their case.
std::expected<std::vector<column_list_entry>, std::string> parse_columns(std::string_view text,
                                                                         const column& numeric);

}  // namespace weir::connect::files
